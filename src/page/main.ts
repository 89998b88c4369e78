import { createApp } from 'vue';
import App from './app.vue';
import './style.css';
import './licences.css';
import './report/report.css';

createApp(App).mount('#app');
