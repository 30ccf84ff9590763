// How a shared type came to be. Undo needs that to leave other users' work inside the type alone.

export type Trait =
  /** A map or list that was assigned without content. */
  | "created empty"
  /** A map that the first write of a collection has created. It is no part of an undo step. */
  | "collection"
  /** A text or XML fragment with a derived ID that began empty. It is no part of one either. */
  | "derived empty"
  /** A node that was inserted with a given ID, or a record that `resume` has put back. */
  | "shared record"
  /** Such a record, or a list that `resume` has made for it. */
  | "put back";

/** Programs see the Yjs types, so those get no property of ours. */
const traits = new WeakMap<object, readonly Trait[]>();

export const hasTrait = (type: object, trait: Trait): boolean =>
  traits.get(type)?.includes(trait) ?? false;

export function addTrait(type: object, trait: Trait): void {
  if (!hasTrait(type, trait)) traits.set(type, [...(traits.get(type) ?? []), trait]);
}

export function copyTraits(from: object, to: object): void {
  for (const trait of traits.get(from) ?? []) addTrait(to, trait);
}
