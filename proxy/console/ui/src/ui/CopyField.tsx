import { Check, Copy } from "lucide-preact";
import { useRef, useState } from "preact/hooks";
import { Button } from "./Button";
import { Labels } from "./Field";

export function CopyField({ label, value, help }: { label: string; value: string; help?: string }) {
  const input = useRef<HTMLInputElement>(null);
  const [copied, setCopied] = useState(false);
  function copy() {
    input.current?.select();
    setCopied(document.execCommand("copy")); // navigator.clipboard exists only over HTTPS
  }
  return (
    <Labels label={label} help={help}>
      {(ids) => (
        <div class="row">
          <input ref={input} class="mono" readOnly value={value} {...ids} />
          <Button icon={copied ? Check : Copy} onClick={copy}>
            {copied ? "Copied" : "Copy"}
          </Button>
        </div>
      )}
    </Labels>
  );
}
