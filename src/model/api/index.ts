export * from './errors.ts';
export * from './key-value.ts';
export * from './request.ts';
export * from './response.ts';
export * from './sizes.ts';
export * from './watch.ts';
export * from './wire.ts';
