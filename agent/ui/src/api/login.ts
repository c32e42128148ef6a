// Signs in with a token, a one-time token, a JWT or OIDC.
import { signal } from "@preact/signals";
import type { AclToken } from "@schema";
import { messageOf } from "@/lib/hooks";
import { isWebUrl } from "@/lib/links";
import { address, base, link, navigate, param, setParams } from "@/lib/router";
import { request, route, setToken } from "./http";

export const SIGN_IN_PATH = "settings/tokens";
const redirectUri = new URL(SIGN_IN_PATH, base).href;

/** Why a sign-in failed that began before this page was loaded. */
export const signInError = signal("");

// These requests carry no token, because the stored one may have expired.
const post = async <T>(path: string, body: object, region?: string): Promise<T> =>
  (await request(route(`acl/${path}`, { region }), { method: "POST", body: JSON.stringify(body) }, "")).json();

export async function signInWithToken(secret: string): Promise<void> {
  if (/[^!-~]/.test(secret)) throw new Error("A token has no spaces or special characters. Paste its secret ID.");
  await request(route("view/rights"), {}, secret);
  setToken(secret);
}

export async function signInWithJwt(method: string, jwt: string): Promise<void> {
  setToken((await post<AclToken>("login", { AuthMethodName: method, LoginToken: jwt })).SecretID);
}

export async function signInWithOidc(method: string): Promise<void> {
  const attempt = {
    AuthMethodName: method,
    RedirectURI: redirectUri,
    ClientNonce: crypto.getRandomValues(new Uint32Array(4)).join("-"),
  };
  const { AuthURL } = await post<{ AuthURL: string }>("oidc/auth-url", attempt);
  if (!isWebUrl(AuthURL)) throw new Error("The provider's address is neither http nor https.");
  const returnTo = address.value.path === SIGN_IN_PATH ? link("") : location.href;
  sessionStorage.setItem("oidc", JSON.stringify({ attempt, returnTo, region: param("region") }));
  location.assign(AuthURL);
}

async function completeOidc(): Promise<void> {
  const saved = sessionStorage.getItem("oidc");
  const response = { Code: param("code"), State: param("state"), Iss: param("iss") };
  const refusal = param("error_description") || param("error");
  sessionStorage.removeItem("oidc");
  navigate(SIGN_IN_PATH, true);
  if (!saved) throw new Error("This tab did not start that sign-in. Try again.");
  if (refusal) throw new Error(`The provider refused the sign-in: ${refusal}`);
  const { attempt, returnTo, region } = JSON.parse(saved);
  setToken((await post<AclToken>("oidc/complete-auth", { ...attempt, ...response }, region)).SecretID);
  navigate(returnTo, true);
}

async function exchangeOneTimeToken(secret: string): Promise<void> {
  setParams({ ott: "" }, true);
  setToken((await post<{ Token: AclToken }>("token/onetime/exchange", { OneTimeSecretID: secret })).Token.SecretID);
}

/** Uses the credential in the address, if there is one, and removes it from the history. */
export async function finishSignIn(): Promise<void> {
  try {
    if (param("ott")) await exchangeOneTimeToken(param("ott"));
    else if (address.value.path === SIGN_IN_PATH && (param("code") || param("error"))) await completeOidc();
  } catch (error) {
    signInError.value = messageOf(error);
    navigate(link(SIGN_IN_PATH), true);
  }
}
