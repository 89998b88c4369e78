import { invariant } from './invariant.ts';

/** For each setting, a function that returns the worse of two values, which applies while both disturbances are active. */
export type Worse<Settings> = {
  readonly [Name in keyof Settings]: (one: Settings[Name], other: Settings[Name]) => Settings[Name];
};

/** The settings that one disturbance changes. Those that are missing or undefined stay as they are. */
export type DisturbedSettings<Settings> = { readonly [Name in keyof Settings]?: Settings[Name] | undefined };

/**
 * The disturbances that act on one thing (a host's interface, a link, a member), and the settings that result from them.
 *
 * A *disturbance* is a temporary change of settings, such as the delay that a fault adds.
 * A setting has the worst value that any active disturbance gives it, or its undisturbed value if none does. Ending a
 * disturbance removes only that one, so they may overlap in any order and leave no trace once all have ended.
 */
export class Disturbances<Settings extends object, Name extends keyof Settings = keyof Settings> {
  private readonly active = new Set<DisturbedSettings<Pick<Settings, Name>>>();
  private undisturbed: Settings;
  private readonly worse: Worse<Pick<Settings, Name>>;
  private readonly changed: (settings: Settings) => void;
  /** The settings as they are now; the `undisturbed` object itself if no disturbance is active. */
  current: Settings;

  /**
   * @param worse one function per setting that can be disturbed; the disturbance that began first is its first argument
   * @param changed called after each beginning and end
   */
  constructor(undisturbed: Settings, worse: Worse<Pick<Settings, Name>>, changed: (settings: Settings) => void) {
    this.undisturbed = undisturbed;
    this.worse = worse;
    this.changed = changed;
    this.current = undisturbed;
  }

  /** Changes the settings for good. Disturbances act on the new ones. */
  settle(undisturbed: Settings): void {
    this.undisturbed = undisturbed;
    this.update();
  }

  /** @returns a function that ends this disturbance; calling it again does nothing */
  begin(changes: DisturbedSettings<Pick<Settings, Name>>): () => void {
    // A copy, so that the same changes may be active twice.
    const own = { ...changes };
    const unknown = Object.keys(own).find((name) => !Object.hasOwn(this.worse, name));
    invariant(unknown === undefined, `no setting ${unknown}; there are ${Object.keys(this.worse).join(', ')}`);
    this.active.add(own);
    this.update();
    return () => {
      if (this.active.delete(own)) this.update();
    };
  }

  private update(): void {
    this.current = this.active.size === 0 ? this.undisturbed : { ...this.undisturbed, ...this.worst() };
    this.changed(this.current);
  }

  private worst(): Partial<Settings> {
    const worst: Partial<Settings> = {};
    for (const changes of this.active) {
      for (const name of Object.keys(changes) as Name[]) {
        const value = changes[name];
        const other = worst[name];
        if (value !== undefined) worst[name] = other === undefined ? value : this.worse[name](other, value);
      }
    }
    return worst;
  }
}

/** For a setting that is true as soon as one disturbance makes it true. */
export function either(one: boolean, other: boolean): boolean {
  return one || other;
}
