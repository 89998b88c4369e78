import { createApp } from 'vue';
import App from './app.vue';
import './style.css';
import './licences.css';
import './report/report.css';

// This is the newest function that the page needs.
if ('getOrInsert' in Map.prototype) createApp(App).mount('#app');
else document.body.prepend('This page needs a newer browser: Chrome 145, Firefox 144, Safari 26.2 or later.');
