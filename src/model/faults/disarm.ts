import { fault } from './fault.js';

export const disarm = fault({
  name: 'disarm',
  summary: 'clears the NOSPACE alarm (`etcdctl alarm disarm`), so that writes are accepted again',
  explanation: 'writes are accepted again, if the databases are below their quota',
  phrase: '[disarms] the NOSPACE alarm',
  isOperation: true,
  isMomentary: true,
  strike({ finished = () => {} }, target) {
    target.maintenance?.disarm(finished);
    return undefined;
  },
});
