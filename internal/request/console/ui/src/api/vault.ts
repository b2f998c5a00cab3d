/* eslint-disable no-restricted-globals -- Only ciphertext is stored. docs/internals/console.md explains where the key is. */
// Keeps one secret value across reloads and tabs, out of reach of stored pages.
import { xchacha20poly1305 } from "@noble/ciphers/chacha.js";
import { bytesToHex, bytesToUtf8, hexToBytes, managedNonce, randomBytes, utf8ToBytes } from "@noble/ciphers/utils.js";

const item = "ais-console-login";
const keyPath = "/_console/key";
const cipher = managedNonce(xchacha20poly1305);

/** Returns the value that was saved when the page was loaded. */
export function loadSaved<T>(): T | undefined {
  const slot = document.querySelector<HTMLMetaElement>("meta[name=key]")!;
  slot.remove();
  try {
    return JSON.parse(bytesToUtf8(cipher(hexToBytes(slot.content)).decrypt(hexToBytes(localStorage.getItem(item) ?? ""))));
  } catch {
    return undefined; // nothing is saved, or the browser has dropped the key
  }
}

/** Saves a value until the browser is closed. The key is always new, because a stored page may have planted the old one. */
export async function save(value: unknown) {
  const key = randomBytes(32);
  try {
    await fetch(keyPath, { method: "PUT", headers: { "ais-console-key": bytesToHex(key) } });
    localStorage.setItem(item, bytesToHex(cipher(key).encrypt(utf8ToBytes(JSON.stringify(value)))));
  } catch {
    // Storage is blocked or full. The value lasts as long as this page.
  }
}

/** Removes the value and its key. Either is enough, so this also works while the node is down. */
export async function discardSaved() {
  try {
    localStorage.removeItem(item);
  } catch {
    // Storage is blocked.
  }
  await fetch(keyPath, { method: "DELETE", signal: AbortSignal.timeout(2000) }).catch(() => {});
}

/** Calls the listener when another tab saves or discards the value. */
export const onSavedElsewhere = (listener: (exists: boolean) => void) =>
  addEventListener("storage", ({ key, newValue }) => key === item && listener(newValue !== null));
