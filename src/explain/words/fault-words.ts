/** How to speak of a fault that struck a member. */
export interface FaultWords {
  /** At that moment: `m1 is killed`. */
  readonly strikes: (member: string) => string;
  /** Looking back: `m1 was killed`. */
  readonly struck: (member: string) => string;
  /** After "while": `m1 was down`. */
  readonly lasted: (member: string) => string;
  /** The same two for a list of members, where English has a short form: `m1 and m2 were killed`. */
  readonly several?: Pick<FaultWords, 'struck' | 'lasted'>;
  readonly ends: (member: string) => string;
  /** For a mark on the time line, after the member's name: `killed`. */
  readonly mark: string;
  readonly endMark: string;
  /** The same two without the member's name, for what happens to the whole cluster. */
  readonly marks?: readonly [start: string, end: string];
}

/** By the name of the fault. Faults that are not here, such as those of plug-ins, are called by their names. */
const WORDS: Readonly<Record<string, FaultWords>> = {
  crash: {
    strikes: (m) => `${m} is killed`,
    struck: (m) => `${m} was killed`,
    lasted: (m) => `${m} was down`,
    several: { struck: (m) => `${m} were killed`, lasted: (m) => `${m} were down` },
    ends: (m) => `${m} is started again`,
    mark: 'killed',
    endMark: 'is back',
  },
  'torn-write': {
    strikes: (m) => `${m} loses power in the middle of a write`,
    struck: (m) => `${m} lost power in the middle of a write`,
    lasted: (m) => `${m} was down`,
    several: { struck: (m) => `${m} lost power in the middle of a write`, lasted: (m) => `${m} were down` },
    ends: (m) => `${m} is started again`,
    mark: 'loses power',
    endMark: 'is back',
  },
  'failing-disk': {
    strikes: (m) => `${m}'s disk fails, so ${m} stops`,
    struck: (m) => `${m}'s disk failed`,
    lasted: (m) => `${m} was down`,
    several: { struck: (m) => `the disks of ${m} failed`, lasted: (m) => `${m} were down` },
    ends: (m) => `${m}'s disk works again`,
    mark: 'has no disk',
    endMark: 'is back',
  },
  pause: {
    strikes: (m) => `${m} hangs`,
    struck: (m) => `${m} hung`,
    lasted: (m) => `${m} hung`,
    several: { struck: (m) => `${m} hung`, lasted: (m) => `${m} hung` },
    ends: (m) => `${m} runs again`,
    mark: 'hangs',
    endMark: 'goes on',
  },
  'power-off': {
    strikes: (m) => `${m}'s machine loses power`,
    struck: (m) => `${m}'s machine lost power`,
    lasted: (m) => `${m}'s machine was off`,
    several: { struck: (m) => `the machines of ${m} lost power`, lasted: (m) => `the machines of ${m} were off` },
    ends: (m) => `${m}'s machine is switched on again`,
    mark: 'loses power',
    endMark: 'is back',
  },
  partition: {
    strikes: (m) => `${m} is cut off`,
    struck: (m) => `${m} was cut off`,
    lasted: (m) => `${m} was cut off`,
    several: { struck: (m) => `${m} were cut off`, lasted: (m) => `${m} were cut off` },
    ends: (m) => `${m} is connected again`,
    mark: 'cut off',
    endMark: 'is back',
  },
  'cut-link': {
    strikes: (m) => `${m} loses contact with one other member`,
    struck: (m) => `${m} lost contact with one other member`,
    lasted: (m) => `${m} had no contact with one other member`,
    ends: (m) => `${m} reaches all others again`,
    mark: 'loses a link',
    endMark: 'has its link',
  },
  'slow-disk': {
    strikes: (m) => `${m}'s disk becomes slow`,
    struck: (m) => `${m}'s disk became slow`,
    lasted: (m) => `${m}'s disk was slow`,
    several: { struck: (m) => `the disks of ${m} became slow`, lasted: (m) => `the disks of ${m} were slow` },
    ends: (m) => `${m}'s disk is as fast as before`,
    mark: 'writes slowly',
    endMark: 'is fast again',
  },
  'egress-delay': {
    strikes: (m) => `everything that ${m} sends takes longer`,
    struck: (m) => `${m}'s messages began to take longer`,
    lasted: (m) => `${m}'s messages were delayed`,
    several: {
      struck: (m) => `the messages of ${m} began to take longer`,
      lasted: (m) => `the messages of ${m} were delayed`,
    },
    ends: (m) => `${m}'s messages are as fast as before`,
    mark: 'delayed',
    endMark: 'is fast again',
  },
  'packet-loss': {
    strikes: (m) => `${m}'s network begins to lose packets`,
    struck: (m) => `${m}'s network began to lose packets`,
    lasted: (m) => `${m}'s network lost packets`,
    several: {
      struck: (m) => `the networks of ${m} began to lose packets`,
      lasted: (m) => `the networks of ${m} lost packets`,
    },
    ends: (m) => `${m}'s network loses no more packets`,
    mark: 'loses packets',
    endMark: 'loses none',
  },
  'message-loss': {
    strikes: (m) => `some of ${m}'s messages begin to get lost`,
    struck: (m) => `some of ${m}'s messages began to get lost`,
    lasted: (m) => `some of ${m}'s messages were lost`,
    ends: (m) => `${m}'s messages all arrive again`,
    mark: 'loses messages',
    endMark: 'loses none',
  },
  'message-duplication': {
    strikes: (m) => `some of ${m}'s messages begin to arrive twice`,
    struck: (m) => `some of ${m}'s messages began to arrive twice`,
    lasted: (m) => `some of ${m}'s messages arrived twice`,
    ends: (m) => `${m}'s messages no longer arrive twice`,
    mark: 'repeats itself',
    endMark: 'is normal again',
  },
  'message-reordering': {
    strikes: (m) => `some of ${m}'s messages begin to arrive late`,
    struck: (m) => `some of ${m}'s messages began to arrive late`,
    lasted: (m) => `some of ${m}'s messages arrived late`,
    ends: (m) => `${m}'s messages arrive in order again`,
    mark: 'is out of order',
    endMark: 'is in order',
  },
  'clock-drift': {
    strikes: (m) => `${m}'s clock begins to run at the wrong speed`,
    struck: (m) => `${m}'s clock began to run at the wrong speed`,
    lasted: (m) => `${m}'s clock ran at the wrong speed`,
    ends: (m) => `${m}'s clock runs at the right speed again`,
    mark: 'has a wrong clock',
    endMark: 'has a right clock',
  },
  'clock-jump': {
    strikes: (m) => `${m}'s wall clock jumps`,
    struck: (m) => `${m}'s wall clock jumped`,
    lasted: (m) => `${m}'s wall clock was wrong`,
    ends: (m) => `${m}'s wall clock is right again`,
    mark: 'has a wrong date',
    endMark: 'has the right date',
  },
  'move-leader': {
    strikes: (m) => `${m} is asked to take over as leader`,
    struck: (m) => `${m} was asked to take over as leader`,
    lasted: (m) => `${m} took over as leader`,
    ends: (m) => `${m} has taken over`,
    mark: 'is to lead',
    endMark: 'leads',
  },
  defragment: {
    strikes: (m) => `${m} begins to defragment its database`,
    struck: (m) => `${m} defragmented its database`,
    lasted: (m) => `${m} defragmented its database`,
    several: { struck: (m) => `${m} defragmented their databases`, lasted: (m) => `${m} defragmented their databases` },
    ends: (m) => `${m} has defragmented its database`,
    mark: 'defragments',
    endMark: 'answers again',
  },
  'defragment-all': {
    strikes: (m) => `all members defragment their databases one by one, beginning with ${m}`,
    struck: () => 'the databases were defragmented one by one',
    lasted: () => 'the databases were defragmented one by one',
    ends: () => 'all databases have been defragmented',
    mark: 'defragments first',
    endMark: 'all are done',
    marks: ['defragmentation', 'defragmented'],
  },
  'delete-keys': {
    strikes: () => 'an operator deletes many keys',
    struck: () => 'many keys were deleted',
    lasted: () => 'many keys were deleted',
    ends: () => 'the keys are deleted',
    mark: 'deletes keys',
    endMark: 'has deleted them',
    marks: ['keys deleted', 'keys gone'],
  },
  compact: {
    strikes: () => 'the members begin to remove old versions from their databases',
    struck: () => 'the databases were compacted',
    lasted: () => 'the databases were compacted',
    ends: (m) => `${m} has compacted its database`,
    mark: 'compacts',
    endMark: 'has compacted',
    marks: ['compaction', 'compacted'],
  },
  'save-snapshot': {
    strikes: (m) => `a backup of ${m}'s database begins`,
    struck: (m) => `${m}'s database was backed up`,
    lasted: (m) => `${m}'s database was backed up`,
    ends: (m) => `the backup of ${m}'s database is done`,
    mark: 'is saved',
    endMark: 'backup done',
  },
  disarm: {
    strikes: () => 'an operator clears the alarm about full databases',
    struck: () => 'the alarm about full databases was cleared',
    lasted: () => 'the alarm about full databases was cleared',
    ends: () => 'writes are allowed again',
    mark: 'ends the alarm',
    endMark: 'takes writes',
    marks: ['alarm cleared', 'writes allowed'],
  },
  restart: {
    strikes: (m) => `${m} is restarted`,
    struck: (m) => `${m} was restarted`,
    lasted: (m) => `${m} was restarted`,
    several: { struck: (m) => `${m} were restarted`, lasted: (m) => `${m} were restarted` },
    ends: (m) => `${m} works again`,
    mark: 'restarts',
    endMark: 'is back',
  },
  'rolling-restart': {
    strikes: (m) => `all members are restarted one by one, beginning with ${m}`,
    struck: () => 'the members were restarted one by one',
    lasted: () => 'the members were restarted one by one',
    ends: () => 'all members have been restarted',
    mark: 'restarts first',
    endMark: 'all are back',
    marks: ['restarts', 'restarted'],
  },
  'replace-member': {
    strikes: (m) => `${m} is replaced by an empty member`,
    struck: (m) => `${m} was replaced by an empty member`,
    lasted: (m) => `${m} was replaced by an empty member`,
    ends: (m) => `the new ${m} has all data`,
    mark: 'is replaced',
    endMark: 'has all data',
  },
  overload: {
    strikes: (m) => `a flood of large reads reaches ${m}`,
    struck: (m) => `a flood of large reads reached ${m}`,
    lasted: (m) => `${m} was flooded with large reads`,
    several: {
      struck: (m) => `a flood of large reads reached ${m}`,
      lasted: (m) => `${m} were flooded with large reads`,
    },
    ends: (m) => `the flood of reads at ${m} is over`,
    mark: 'overloaded',
    endMark: 'has time again',
  },
  'add-learner': {
    strikes: (m) => `${m} is added as a learner`,
    struck: (m) => `${m} was added as a learner`,
    lasted: (m) => `${m} joined as a learner`,
    ends: (m) => `${m} has all data`,
    mark: 'is added',
    endMark: 'has all data',
  },
  'promote-learner': {
    strikes: (m) => `an operator wants to promote ${m}`,
    struck: (m) => `an operator asked to promote ${m}`,
    lasted: (m) => `an operator asked to promote ${m}`,
    ends: (m) => `${m} is promoted`,
    mark: 'is to vote',
    endMark: 'is promoted',
  },
  'change-members': {
    strikes: (m) => `the list of members is changed: ${m} joins or leaves`,
    struck: (m) => `${m} joined or left the cluster`,
    lasted: (m) => `the list of members was changed for ${m}`,
    ends: (m) => `the change of ${m} is reversed`,
    mark: 'joins or leaves',
    endMark: 'as before',
  },
};

export function wordsOfFault(fault: string): FaultWords {
  return (
    WORDS[fault] ?? {
      strikes: (m) => `"${fault}" strikes ${m}`,
      struck: (m) => `"${fault}" struck ${m}`,
      lasted: (m) => `${m} suffered from "${fault}"`,
      ends: (m) => `"${fault}" on ${m} is over`,
      mark: fault,
      endMark: 'is back',
    }
  );
}
