import { fault } from './fault.ts';

/** Without power, connections are not closed, so peers see only silence. */
export const powerOff = fault({
  name: 'power-off',
  summary:
    "powers off a member's machine, with the API server and the controllers that share it; with `zone`, everything in its zone",
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: "{target}'s {zone} [loses power]",
  explanation: 'everything on the machine stops, and starts again when the power is back',
  options: {
    zone: {
      type: 'flag',
      default: false,
      inWords: { true: 'zone', false: 'machine' },
      help: "whether the other members, the API servers and the nodes in the member's zone lose power too",
    },
  },
  effect: 'powered-off',
  isZoneWide: ({ zone }) => zone,
  endedBy: 'replacement',
  words: {
    noun: "{target}'s power loss",
    present: "{target}'s machine loses power",
    past: "{target}'s machine lost power",
    lasted: "{target}'s machine was off",
    ends: "{target}'s machine is switched on again",
    mark: 'loses power',
    endMark: 'is back',
  },
  zoneWords: {
    noun: 'the power loss in {zone}',
    present: '{target} loses power with the rest of {zone}',
    past: '{target} lost power with the rest of {zone}',
    lasted: '{zone} had no power',
  },
  inject({ network, switchOff, keptRecords = () => 0 }, target, { zone }) {
    const switchNetworkOn = network.cutPower(target.address.host);
    // This kills the member. `keptRecords` decides how many of its unsynced WAL records survive.
    const switchMemberOn = target.tearWrite(keptRecords);
    const switchOthersOn = switchOff?.(target, zone ? 'zone' : 'machine');
    return () => {
      switchNetworkOn();
      switchMemberOn();
      switchOthersOn?.();
    };
  },
});
