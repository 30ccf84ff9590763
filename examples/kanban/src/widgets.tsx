// Small components that know nothing about Syncline.
import type { FormEvent } from "react";

/** A text field that passes its content to `onEnter`, and is then empty again. */
export function AddField({ label, onEnter }: { label: string; onEnter: (text: string) => void }) {
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    onEnter(new FormData(event.currentTarget).get("text") as string);
    event.currentTarget.reset();
  };
  return <form onSubmit={submit}><input name="text" required autoComplete="off" aria-label={label} placeholder={`+ ${label}`} /></form>;
}

export function Avatar({ name }: { name: string }) {
  const hue = [...name].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 360, 0);
  return <span className="avatar" role="img" aria-label={name} title={name} style={{ background: `hsl(${hue} 55% 40%)` }}>{name.slice(0, 3)}</span>;
}
