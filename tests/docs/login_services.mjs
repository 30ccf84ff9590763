// The services that the login guide assumes: an identity provider, and an application's backend.
//
//     node tests/docs/login_services.mjs HOST:PORT WEBHOOK_SECRET
//
// POST /sign turns claims into a token. POST /syncline/authorize lets the subject "42" read. Any other path has the keys.
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { Webhook } from "standardwebhooks";
import { makeKey, signToken } from "../e2e/support/identity_provider.mjs";

const [address, secret] = process.argv.slice(2);
const key = makeKey("RS256");

async function answer(request) {
  const body = await text(request);
  if (request.url === "/sign") return signToken(key, JSON.parse(body));
  if (request.url !== "/syncline/authorize") return JSON.stringify({ keys: [key.jwk] });
  const { type, data } = new Webhook(secret).verify(body, request.headers);
  return JSON.stringify({ role: type === "object.authorize" && data.subject === "42" ? "reader" : "none" });
}

const [host, port] = address.split(":");
createServer(async (request, response) => response.end(await answer(request))).listen(port, host, () => console.log("listening"));
