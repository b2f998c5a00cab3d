import { session } from "../api/session";
import { useStore } from "../lib/store";
import { Shell } from "./Shell";
import { SessionEnded, SignIn } from "./SignIn";

export function App() {
  const current = useStore(session);
  if (!current) return <SignIn />;
  return (
    <>
      <Shell session={current} />
      {current.ended && <SessionEnded accessKey={current.accessKey} />}
    </>
  );
}
