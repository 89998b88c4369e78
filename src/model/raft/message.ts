import { type Entry, type MemberId, type Message, type MessageType, NONE } from './types.ts';

export const NO_ENTRIES = emptyList<Entry>();
export const NO_MESSAGES = emptyList<Message>();

/** An empty array that V8 types as an array of objects. `[]` starts as one of small integers, which makes callers polymorphic. */
function emptyList<T>(): readonly T[] {
  return [{} as T].slice(1);
}

/**
 * Adds a message to a list that nobody else has, or to `NO_MESSAGES`.
 *
 * Most lists have one message or two. An array literal takes 8 bytes for each, and the first `push` reserves 150.
 */
export function withMessage(messages: readonly Message[], message: Message): readonly Message[] {
  if (messages.length === 0) return [message];
  if (messages.length === 1) return [messages[0]!, message];
  (messages as Message[]).push(message);
  return messages;
}

/** A message that its sender is still filling in. */
type MessageDraft = { -readonly [Field in keyof Message]: Message[Field] };

/**
 * Builds a message; the sender sets the less usual fields afterwards.
 *
 * All messages are made here, so that they share a hidden class. The parameters are positional because an options object
 * would cost a second allocation per message.
 */
export function newMessage(
  type: MessageType,
  from: MemberId,
  to: MemberId,
  term: number,
  logTerm = 0,
  index = 0,
  entries = NO_ENTRIES,
  commit = 0,
): MessageDraft {
  return {
    type,
    from,
    to,
    term,
    logTerm,
    index,
    entries,
    commit,
    vote: NONE,
    snapshot: undefined,
    reject: false,
    rejectHint: 0,
    context: undefined,
    responses: NO_MESSAGES,
  };
}
