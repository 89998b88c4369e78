<script setup lang="ts">
defineProps<{ name: string }>();
</script>

<template>
  <p>There is no puzzle "{{ name }}". <a href="#/lessons">To the lessons</a></p>
</template>
