import { useRef } from "preact/hooks";
import { loadCaller } from "../api/caller";
import { isTemporary } from "../api/errors";
import { session, type Session } from "../api/session";
import { useQuery } from "../lib/query";
import { useStore } from "../lib/store";
import { Failure } from "../ui/States";
import { route } from "./router";
import { Shell } from "./Shell";
import { SessionEnded, SignIn } from "./SignIn";

export function App() {
  const current = useStore(session);
  return current ? <SignedIn current={current} /> : <SignIn />;
}

function SignedIn({ current }: { current: Session }) {
  // Each page asks again, so that the menu follows a change of role.
  const { data, error } = useQuery(useStore(route).page, loadCaller);
  // After a lasting failure the pages of an ordinary user are shown, so that signing out remains possible.
  const answered = useRef(false);
  if (data || (error && !isTemporary(error))) answered.current = true;
  return (
    <>
      {answered.current ? <Shell session={current} /> : error && <Failure error={error} />}
      {current.ended && <SessionEnded accessKey={current.accessKey} />}
    </>
  );
}
