<template>
  <a v-if="isPlayground(place)" :href="storyHashOf(FIRST)" @click.exact.prevent="beginStory(FIRST)">Raft as a story</a>
</template>
