// Loads a large component when it is first shown.
import type { FunctionComponent } from "preact";
import { useFetch } from "@/api/views";
import { Loaded, Problem } from "./layout";

export function lazy<Props extends object>(
  load: () => Promise<{ default: FunctionComponent<Props> }>,
): FunctionComponent<Props> {
  return function Lazy(props) {
    const state = useFetch("module", { load });
    if (state.error)
      return <Problem>This part did not load. The agent may have been upgraded; reload the page.</Problem>;
    return <Loaded state={state}>{({ default: Component }) => <Component {...props} />}</Loaded>;
  };
}
