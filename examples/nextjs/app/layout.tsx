// Runs on the server, and finds the user of each request. A cookie stands in for a real login.
import { cookies } from "next/headers";
import Link from "next/link";
import { Suspense } from "react";
import type { ReactNode } from "react";
import { Session } from "./session";

const USERS = ["alice", "bob"];

export const metadata = { title: "Notes", icons: "data:," };

export default function Layout({ children }: { children: ReactNode }) {
  return (
    <html lang="en">
      <body>
        <nav><Link href="/">Garden</Link> <Link href="/kitchen">Kitchen</Link></nav>
        <Suspense><SignedIn>{children}</SignedIn></Suspense>
      </body>
    </html>
  );
}

async function SignedIn({ children }: { children: ReactNode }) {
  const cookie = (await cookies()).get("user");
  const user = USERS.find((name) => name === cookie?.value) ?? USERS[0];
  return (
    <Session hub={process.env.HUB ?? "ws://127.0.0.1:4455"} user={user}>
      <form action={signIn}>{USERS.map((name) => <button key={name} name="user" value={name} disabled={name === user}>Be {name}</button>)}</form>
      {children}
    </Session>
  );
}

async function signIn(form: FormData) {
  "use server";
  (await cookies()).set("user", String(form.get("user")));
}
