<!-- Follows an undecided comparison: a button that runs more pairs of runs, a note while they are running, or why none can run. -->
<script setup lang="ts">
import { noOfferReason, offer } from './more-runs.ts';
</script>

<template>
  <span v-if="offer" class="offer screen-only">
    <button v-if="offer.accept" type="button" class="plain" @click="offer.accept">Run {{ offer.pairs }} pairs</button>
    <template v-else>Running {{ offer.pairs }} pairs…</template>
  </span>
  <span v-else-if="noOfferReason" class="why-not screen-only">{{ noOfferReason }}</span>
</template>

<style scoped>
.offer,
.why-not {
  margin-inline-start: 8px;
}
.offer {
  white-space: nowrap;
}
button.plain {
  min-height: 0;
  padding: 0;
}
</style>
