// Signing in, and what the current token may do.
import type { AclAuthMethod } from "@schema";
import { useState } from "preact/hooks";
import { request, route, setToken, token } from "@/api/http";
import { SIGN_IN_PATH, signInError, signInWithJwt, signInWithOidc, signInWithToken } from "@/api/login";
import { session } from "@/api/session";
import { useFetch } from "@/api/views";
import { Facts, Header, Panel, Problem } from "@/components/layout";
import { Time } from "@/components/values";
import { useTask } from "@/lib/hooks";
import { address, link, navigate } from "@/lib/router";
import { AccessIsOff } from "./access";

const withoutToken = async (path: string): Promise<AclAuthMethod[]> => (await request(path, {}, "")).json();

export function SignInPage() {
  const methods = (useFetch(route("acl/auth-methods"), { load: withoutToken }).data ?? []).toSorted(
    (a, b) => Number(b.Default) - Number(a.Default),
  );
  const jwtMethods = methods.filter((one) => one.Type === "JWT").map((one) => one.Name);
  const [secret, setSecret] = useState("");
  const [chosen, setChosen] = useState("");
  const task = useTask();
  const jwtMethod = secret.split(".").length === 3 && (chosen || jwtMethods[0]);
  const refusal = token.value && session.value.error && `The token was refused: ${session.value.error.message}`;

  function submit(event: Event) {
    event.preventDefault();
    void task.start(async () => {
      await (jwtMethod ? signInWithJwt(jwtMethod, secret) : signInWithToken(secret));
      signInError.value = "";
      if (address.value.path === SIGN_IN_PATH) navigate(link(""));
    });
  }

  return (
    <form class="panel sign-in" onSubmit={submit}>
      <Header title="Sign in" />
      <Problem>{task.error || signInError.value || refusal}</Problem>
      {methods
        .filter((one) => one.Type === "OIDC")
        .map(({ Name }) => (
          <button key={Name} type="button" onClick={() => task.start(() => signInWithOidc(Name))}>
            Continue with {Name}
          </button>
        ))}
      <label class="field">
        {jwtMethods.length > 0 ? "Token or JWT" : "Token"}
        <input
          type="password"
          autocomplete="off"
          autofocus
          required
          onInput={(event) => setSecret(event.currentTarget.value.trim())}
        />
      </label>
      {jwtMethod && (
        <label class="field">
          Auth method
          <select onChange={(event) => setChosen(event.currentTarget.value)}>
            {jwtMethods.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
      )}
      <button type="submit" class="primary" disabled={task.busy}>
        Sign in
      </button>
      <p class="muted">
        The token stays in this tab. You can also sign in from a terminal:
        <br />
        <code>drover ui -authenticate</code>
      </p>
    </form>
  );
}

export function AccountPage() {
  const { rights } = session.value;
  if (!rights?.ACLEnabled)
    return (
      <>
        <Header title="Sign in" />
        <AccessIsOff />
      </>
    );
  if (!token.value) return <SignInPage />;
  const byNamespace = Object.fromEntries(
    rights.Namespaces.map((one) => [`Namespace ${one.Name}`, one.Capabilities.join(", ")]),
  );
  return (
    <>
      <Header
        title={rights.Name}
        subtitle={
          rights.ExpiresAt > 0 && (
            <span>
              The token expires <Time at={rights.ExpiresAt} />.
            </span>
          )
        }
      >
        <button type="button" onClick={() => setToken("")}>
          Sign out
        </button>
      </Header>
      <Problem>{signInError.value}</Problem>
      <Panel title="Rights">
        {rights.Management ? (
          <p>This is a management token, which may do everything.</p>
        ) : (
          <Facts
            of={{ Policies: rights.Policies.join(", ") || "none", Cluster: rights.Scopes.join(", "), ...byNamespace }}
          />
        )}
      </Panel>
    </>
  );
}
