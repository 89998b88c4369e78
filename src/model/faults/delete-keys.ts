import { fault } from './fault.js';

export const deleteKeys = fault({
  name: 'delete-keys',
  summary: 'deletes all keys that start with `prefix`, in one request (`etcdctl del --prefix`)',
  explanation: 'a range delete; the database files do not shrink',
  phrase: '[deletes the keys] under {prefix}',
  isOperation: true,
  isMomentary: true,
  options: { prefix: { type: 'text', default: '/registry/events/', help: 'key prefix' } },
  strike({ finished = () => {} }, target, { prefix }) {
    target.maintenance?.deleteKeys(prefix, finished);
    return undefined;
  },
});
