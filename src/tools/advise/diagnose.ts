import { changed, type Document } from '../../scenario/change.js';
import { examine, type Health, keepsLeader } from './health.js';
import type { Laboratory } from './laboratory.js';
import { type Dose, REMEDIES, type Remedy, timeouts } from './remedies.js';
import type { Checked } from './variant.js';

/** How a cluster does without any fault, and what cures it. */
export interface Diagnosis {
  readonly status: 'healthy' | 'cured' | 'not-cured';
  readonly before: Health;
  /** The changes that cure it together; empty unless it is cured. */
  readonly cure: readonly Dose[];
  /** With the cure; if there is none, with `together`. Undefined if nothing was tried. */
  readonly after: Health | undefined;
  /** What was tried and is no part of the cure. */
  readonly tried: readonly string[];
  /** If there is no cure: the changes that were tried at the same time. */
  readonly together: readonly Dose[];
  /** Set if longer timeouts keep the leader, but are no part of a cure. */
  readonly relief?: Relief | undefined;
}

/** The shortest timeouts with which a cluster keeps its leader, and how it does with these alone. */
interface Relief {
  readonly dose: Dose;
  readonly health: Health;
}

export interface Patient {
  readonly laboratory: Laboratory;
  /** The scenario as it is, without faults. */
  readonly today: Checked;
  /** @returns undefined if a change does not fit the scenario */
  readonly check: (document: Document) => Checked | undefined;
}

/** The first of the replications that confirm a cure. */
const FRESH = 1000;

export function withDoses(document: Document, doses: readonly Dose[]): Document {
  return doses.reduce((data, { set }) => changed(data, set), document);
}

/** @returns undefined if the doses do not fit the scenario */
export async function healthWith(patient: Patient, doses: readonly Dose[], from = 0): Promise<Health | undefined> {
  const checked = patient.check(withDoses(patient.today.document, doses));
  return checked && examine(patient.laboratory, checked, from);
}

export function isHealthy(health: Health | undefined): boolean {
  return health?.symptoms.length === 0;
}

/** Runs a cluster without faults. If it is unhealthy, tries remedies in further runs. */
export async function diagnose(patient: Patient): Promise<Diagnosis> {
  const before = await examine(patient.laboratory, patient.today);
  if (isHealthy(before)) return { status: 'healthy', before, cure: [], after: undefined, tried: [], together: [] };
  const relief = keepsLeader(before) ? undefined : await reliefOf(patient);
  if (relief?.isCure)
    return { status: 'cured', before, cure: [relief.dose], after: relief.health, tried: [], together: [] };
  const diagnosis = await searchCure(patient, before);
  if (relief === undefined || diagnosis.cure.some((dose) => dose.timeouts)) return diagnosis;
  return { ...diagnosis, relief: { dose: relief.dose, health: relief.health } };
}

/** Timeouts are what a cluster without a steady leader most often needs, and what is easiest to change. */
async function reliefOf(patient: Patient): Promise<(Relief & { readonly isCure: boolean }) | undefined> {
  for (const dose of timeouts.doses(patient.today)) {
    const health = await healthWith(patient, [dose]);
    if (health === undefined || !keepsLeader(health)) continue;
    const again = (await healthWith(patient, [dose], FRESH))!;
    if (keepsLeader(again))
      return {
        dose,
        health: isHealthy(health) && !isHealthy(again) ? again : health,
        isCure: isHealthy(health) && isHealthy(again),
      };
  }
  return undefined;
}

/**
 * Adds the strongest dose of one remedy after the other until the cluster is healthy. Then leaves out the remedies that are not needed,
 * and lowers the doses of the others.
 */
async function searchCure(patient: Patient, before: Health): Promise<Diagnosis> {
  const { today } = patient;
  const given = new Map<Remedy, Dose>();
  const tried: Dose[] = [];
  const left = new Set(REMEDIES);
  let health = before;
  while (!isHealthy(health)) {
    // One illness may hide another: a full quota shows only once there is a leader.
    const remedy = [...left].find((each) => each.isFor(health));
    if (remedy === undefined) break;
    left.delete(remedy);
    const dose = remedy.doses(today).at(-1);
    const found = dose && (await healthWith(patient, [...given.values(), dose]));
    if (dose === undefined || found === undefined) continue;
    tried.push(dose);
    if (remedy.mayHarm && !isHealthy(found)) continue;
    given.set(remedy, dose);
    health = found;
  }
  const names = (doses: readonly Dose[]): readonly string[] => doses.map(({ name }) => name);
  if (!isHealthy(health)) {
    const after = given.size > 0 ? health : undefined;
    return { status: 'not-cured', before, cure: [], after, tried: names(tried), together: [...given.values()] };
  }
  const search = new CureSearch(patient, given, health);
  await search.leaveOut();
  await search.replaceByOne([...left].filter((remedy) => !remedy.isLastResort && remedy.isFor(before)));
  const needed = names([...search.cure.values()]);
  await search.lowerDoses();
  const others = names(tried).filter((name) => !needed.includes(name));
  return {
    status: 'cured',
    before,
    cure: [...search.cure.values()],
    after: search.health,
    tried: others,
    together: [],
  };
}

type Cure = ReadonlyMap<Remedy, Dose>;

/** Makes a cure as small as it can be. */
class CureSearch {
  cure: Cure;
  /** With the cure. */
  health: Health;
  private readonly patient: Patient;

  constructor(patient: Patient, cure: Cure, health: Health) {
    this.patient = patient;
    this.cure = cure;
    this.health = health;
  }

  /** The last remedy is needed: without it, the cluster was not healthy. */
  async leaveOut(): Promise<void> {
    for (const remedy of [...this.cure.keys()].slice(0, -1).reverse()) {
      await this.accepts(new Map([...this.cure].filter(([each]) => each !== remedy)));
    }
  }

  /** One change that removes the cause is better than several that put up with it. */
  async replaceByOne(others: readonly Remedy[]): Promise<void> {
    for (const remedy of others) {
      const dose = remedy.doses(this.patient.today).at(-1);
      if (this.cure.size > 1 && dose !== undefined) await this.accepts(new Map([[remedy, dose]]));
    }
  }

  async lowerDoses(): Promise<void> {
    for (const remedy of [...this.cure.keys()].reverse()) {
      for (const milder of remedy.doses(this.patient.today).slice(0, -1)) {
        if (await this.accepts(new Map(this.cure).set(remedy, milder))) break;
      }
    }
  }

  /** Takes another cure if it works, also with random numbers that it was not chosen with. */
  private async accepts(cure: Cure): Promise<boolean> {
    const doses = [...cure.values()];
    const health = await healthWith(this.patient, doses);
    if (health === undefined || !isHealthy(health)) return false;
    if (!isHealthy(await healthWith(this.patient, doses, FRESH))) return false;
    this.cure = cure;
    this.health = health;
    return true;
  }
}
