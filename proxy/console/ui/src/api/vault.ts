/* eslint-disable no-restricted-globals -- Only ciphertext is stored. docs/internals/console.md explains where the key is. */
// Keeps one secret value across reloads and tabs, out of reach of stored pages.
import { xchacha20poly1305 } from "@noble/ciphers/chacha.js";
import { bytesToHex, bytesToUtf8, hexToBytes, managedNonce, randomBytes, utf8ToBytes } from "@noble/ciphers/utils.js";

const item = "ais-console-login";
const keyPath = "/_console/vault";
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

/**
 * Gives the browser a new key to keep, as an HTTP Basic password. Only XMLHttpRequest can do that without a dialog.
 * The user name is new as well, or a browser might prefer the password that it has.
 */
async function replaceKey(timeoutMs = 0) {
  const key = randomBytes(32);
  const request = new XMLHttpRequest();
  request.open("PUT", keyPath, true, `console-${bytesToHex(randomBytes(4))}`, bytesToHex(key));
  request.setRequestHeader("ais-console-key", bytesToHex(key));
  request.timeout = timeoutMs;
  await new Promise((resolve) => {
    request.onloadend = resolve;
    request.send();
  });
  return key;
}

/** Saves a value until the browser is closed. The key is always new, because a stored page may have planted the old one. */
export async function save(value: unknown) {
  try {
    const key = await replaceKey();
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
  await replaceKey(2000);
}

/** Calls the listener when another tab saves or discards the value. */
export const onSavedElsewhere = (listener: (exists: boolean) => void) =>
  addEventListener("storage", ({ key, newValue }) => key === item && listener(newValue !== null));
