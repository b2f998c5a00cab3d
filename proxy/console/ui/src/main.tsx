import { render } from "preact";
import { App } from "./app/App";
import "./styles/index.css";

// The first release let stored pages register service workers. One could give a page the console's opener policy.
navigator.serviceWorker?.getRegistrations().then(
  (workers) => workers.forEach((worker) => void worker.unregister()),
  () => {}, // storage is blocked
);

render(<App />, document.getElementById("app")!);
