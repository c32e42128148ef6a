// Asks the agent for a what-if, and polls until it has the report.
import { useEffect, useState } from "preact/hooks";
import { messageOf } from "@/lib/hooks";
import type { Params } from "@/lib/router";
import { get, route } from "./http";

export interface PredictedJob {
  namespace: string;
  id: string;
  before: number;
  lowest: number;
  running_range: [number, number];
  outage_seconds: number;
  down: boolean;
  /** It is not 0 if the job was down before the change. */
  down_since: number;
  down_before_seconds: number;
  reason: string;
}

export interface PredictedCase {
  change: string;
  verdict: "survives" | "cannot-tell" | "fails";
  result: string;
  jobs: PredictedJob[];
  failures: string[];
  unknown: string[];
  assumptions: string[];
  lost_data: string[];
  waits: { text: string; seconds: number }[];
}

interface Answer {
  State: "queued" | "running" | "done";
  Progress?: string;
  Report?: { cases: PredictedCase[] };
}

const POLL = 500;

/** A new `revision` asks again. */
export function usePrediction(question: Params, revision = 0): Partial<Answer> & { error?: string } {
  const path = route("operator/what-if", question);
  const key = `${revision} ${path}`;
  const [state, setState] = useState<Partial<Answer> & { key?: string; error?: string }>({});
  useEffect(() => {
    let isActive = true;
    async function poll() {
      if (!isActive) return;
      const answer: typeof state = await get<Answer>(path).catch((error) => ({ error: messageOf(error) }));
      if (isActive) setState({ ...answer, key });
      if (!answer.error && !answer.Report) setTimeout(poll, POLL);
    }
    void poll();
    return () => {
      isActive = false;
    };
  }, [key]);
  return state.key === key ? state : {};
}
