import { enterJoint, leaveJoint, type Membership, simple } from '../../../../src/model/raft/confchange/changer.ts';
import { describeConfiguration, EMPTY_CONFIGURATION } from '../../../../src/model/raft/tracker/configuration.ts';
import { Inflights } from '../../../../src/model/raft/tracker/inflights.ts';
import { CommandError, isOn, parseChanges } from './arguments.ts';
import type { Environment } from './runner.ts';
import type { Directive } from './script.ts';

/** Runs one membership change per case, starting from an empty configuration. Each case adds one log entry. */
export class ConfChangeEnvironment implements Environment {
  private membership: Membership = { configuration: EMPTY_CONFIGURATION, progress: new Map() };
  private lastIndex = 0;

  run(directive: Directive): string {
    let result: Membership | string;
    try {
      result = this.change(directive);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      result = error.message;
    } finally {
      this.lastIndex++;
    }
    if (typeof result === 'string') return result;
    this.membership = result;
    const ids = [...result.progress.keys()].sort((a, b) => a - b);
    const lines = ids.map((id) => `${id}: ${result.progress.get(id)!.describe()}\n`);
    return `${describeConfiguration(result.configuration)}\n${lines.join('')}`;
  }

  private change(directive: Directive): Membership | string {
    const context = { lastIndex: this.lastIndex, newInflights: () => new Inflights(10, Number.POSITIVE_INFINITY) };
    const changes = parseChanges(directive.input);
    switch (directive.command) {
      case 'simple':
        return simple(this.membership, context, changes);
      case 'enter-joint':
        return enterJoint(this.membership, context, changes, isOn(directive, 'autoleave'));
      case 'leave-joint':
        if (changes.length > 0) throw new CommandError('this command takes no input');
        return leaveJoint(this.membership, context);
      default:
        throw new CommandError('unknown command');
    }
  }
}
