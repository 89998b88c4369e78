<!-- Follows an undecided comparison: a button that runs more pairs of runs, or a note while they are running. -->
<script setup lang="ts">
import { offer } from './more-runs.js';
</script>

<template>
  <span v-if="offer" class="offer screen-only">
    <button v-if="offer.accept" type="button" class="plain" @click="offer.accept">Run {{ offer.pairs }} pairs</button>
    <template v-else>Running {{ offer.pairs }} pairs…</template>
  </span>
</template>

<style scoped>
.offer {
  margin-inline-start: 8px;
  white-space: nowrap;
}
button.plain {
  min-height: 0;
  padding: 0;
}
</style>
