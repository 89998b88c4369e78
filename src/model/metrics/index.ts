export * from './registry.ts';
export * from './scrape.ts';
