import { loadCaller } from "../api/caller";
import { isTemporary } from "../api/errors";
import { session, type Session } from "../api/session";
import { useQuery } from "../lib/query";
import { useStore } from "../lib/store";
import { Failure } from "../ui/States";
import { Shell } from "./Shell";
import { SessionEnded, SignIn } from "./SignIn";

export function App() {
  const current = useStore(session);
  return current ? <SignedIn current={current} /> : <SignIn />;
}

function SignedIn({ current }: { current: Session }) {
  const { data, error } = useQuery("caller", loadCaller);
  // After a lasting failure the pages of an ordinary user are shown, so that signing out remains possible.
  const waiting = !data && (!error || isTemporary(error));
  return (
    <>
      {waiting ? error && <Failure error={error} /> : <Shell session={current} />}
      {current.ended && <SessionEnded accessKey={current.accessKey} />}
    </>
  );
}
