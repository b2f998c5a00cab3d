import { X } from "lucide-preact";
import { createContext, type ComponentChildren, type VNode } from "preact";
import { useContext, useEffect, useId, useLayoutEffect, useRef } from "preact/hooks";
import { Store, useStore } from "../lib/store";
import { IconButton } from "./Button";

const opened = new Store<{ id: number; view: VNode; stays?: boolean }[]>([]);
const Close = createContext(() => {});
let lastID = 0;

/** Shows a component that renders a Modal. */
export const openDialog = (view: VNode) => opened.set([...opened.value, { id: ++lastID, view }]);

/** Shows a dialog with a secret that cannot be shown again. Unlike others, it stays when the user goes to another page. */
export const openSecret = (view: VNode) => opened.set([...opened.value, { id: ++lastID, view, stays: true }]);

/** Returns the function that closes the enclosing dialog. */
export const useClose = () => useContext(Close);

export function Dialogs() {
  useEffect(() => {
    const closeAll = () => opened.set(opened.value.filter(({ stays }) => stays));
    addEventListener("hashchange", closeAll);
    return () => removeEventListener("hashchange", closeAll);
  }, []);
  return (
    <>
      {useStore(opened).map(({ id, view }) => (
        <Close.Provider key={id} value={() => opened.set(opened.value.filter((other) => other.id !== id))}>
          {view}
        </Close.Provider>
      ))}
    </>
  );
}

interface ModalProps {
  title: string;
  kind?: "wide" | "drawer";
  /** Without it, the dialog cannot be dismissed. */
  onClose?: () => void;
  children: ComponentChildren;
}

/** A native dialog, which keeps the focus inside itself and returns it afterwards. */
export function Modal({ title, kind, onClose, children }: ModalProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const element = dialog.current!;
    const before = document.activeElement as HTMLElement | null;
    element.showModal();
    if (kind !== "drawer") element.querySelector<HTMLElement>("input:not([readonly]), select, textarea")?.focus();
    return () => {
      element.close();
      before?.focus();
    };
  }, [kind]);
  return (
    <dialog
      ref={dialog}
      class={kind}
      aria-labelledby={id}
      onClose={({ currentTarget }) => currentTarget.isConnected && (onClose ? onClose() : currentTarget.showModal())}
      onMouseDown={(event) => kind === "drawer" && event.target === event.currentTarget && onClose?.()}
    >
      <div class="dialog-body">
        <div class="card-header">
          <h2 id={id} class="grow name">
            {title}
          </h2>
          {onClose && <IconButton icon={X} label="Close" onClick={onClose} />}
        </div>
        {children}
      </div>
    </dialog>
  );
}
