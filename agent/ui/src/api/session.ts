// What the token may do, as the servers report it. The page never interprets a policy.
import { computed, effect, signal } from "@preact/signals";
import type { Rights } from "@schema";
import { selectedNamespace } from "@/lib/router";
import { type ApiError, route, token } from "./http";
import { lastContact, subscribe } from "./subscriptions";

export const session = signal<{ rights?: Rights; error?: ApiError; staleSince?: number }>({});

/** Changes when the token's rights do. The page then drops everything that it has loaded. */
export const rightsKey = computed(() => {
  const { Management, Policies, PolicyIndex } = session.value.rights ?? {};
  return JSON.stringify([Management, Policies, PolicyIndex]);
});

export const namespaces = (): string[] => session.value.rights?.Namespaces.map((one) => one.Name) ?? [];

/** Names the right if the token lacks it. `right` is "management", a scope such as "node:write", or a capability. */
export function lacks(right: string, namespace = ""): string | undefined {
  const { rights } = session.value;
  if (rights?.Management || rights?.Scopes.includes(right)) return undefined;
  if (!namespace) return right === "management" ? "a management token" : `the right ${right}`;
  const isAllowed = rights?.Namespaces.some(
    (one) => [one.Name, "*"].includes(namespace) && one.Capabilities.includes(right),
  );
  return isAllowed ? undefined : `the capability ${right}${namespace === "*" ? "" : ` in the namespace ${namespace}`}`;
}

/** The namespace for something new. */
export const homeNamespace = (choices = namespaces()): string =>
  [selectedNamespace(), "default"].find((name) => choices.includes(name)) ?? choices[0] ?? "default";

export function startSession(): void {
  const path = computed(() => route("view/rights", { namespace: "*" }));
  effect(() => {
    void token.value;
    session.value = {};
    return subscribe(path.value, {
      onView(rights) {
        session.value = { rights: rights as Rights };
      },
      onError(error) {
        session.value = error.isTemporary ? { staleSince: lastContact, ...session.peek(), error } : { error };
      },
    });
  });
}
