import { Search } from "lucide-preact";
import type { ComponentChildren, InputHTMLAttributes, SelectHTMLAttributes } from "preact";
import { useId } from "preact/hooks";

interface Labelled {
  label: string;
  help?: ComponentChildren;
}

/** Connects a label and a help text to a control. */
export function Labels({
  label,
  help,
  children,
}: Labelled & { children: (ids: { id: string; "aria-describedby"?: string }) => ComponentChildren }) {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {children({ id, "aria-describedby": help ? id + "-help" : undefined })}
      {help && (
        <p id={id + "-help"} class="muted small">
          {help}
        </p>
      )}
    </div>
  );
}

type InputProps = Pick<
  InputHTMLAttributes<HTMLInputElement>,
  | "name"
  | "required"
  | "autofocus"
  | "defaultValue"
  | "placeholder"
  | "pattern"
  | "title"
  | "min"
  | "max"
  | "step"
  | "maxLength"
  | "readOnly"
  | "onInput"
>;

export const Field = ({
  label,
  help,
  type = "text",
  ...rest
}: Labelled & InputProps & { type?: "text" | "number" | "email" | "url" | "datetime-local" }) => (
  <Labels label={label} help={help}>
    {(ids) => <input type={type as "text"} autocomplete="off" autocapitalize="off" spellcheck={false} {...ids} {...rest} />}
  </Labels>
);

type SelectProps = Pick<SelectHTMLAttributes<HTMLSelectElement>, "name" | "required"> & {
  options: [value: string, label: string][];
  initial?: string;
  onChoose?: (value: string) => void;
};

export const Select = ({ label, help, options, initial, onChoose, ...rest }: Labelled & SelectProps) => (
  <Labels label={label} help={help}>
    {(ids) => (
      <select {...ids} {...rest} onChange={(event) => onChoose?.(event.currentTarget.value)}>
        {options.map(([value, text]) => (
          <option
            key={value}
            value={value}
            ref={(option) => void (option && option.toggleAttribute("selected", value === initial))}
          >
            {text}
          </option>
        ))}
      </select>
    )}
  </Labels>
);

type CheckProps = Pick<
  InputHTMLAttributes<HTMLInputElement>,
  "name" | "value" | "required" | "checked" | "defaultChecked" | "onChange" | "aria-label"
>;

export const Check = ({ label, help, ...rest }: Labelled & CheckProps) => (
  <label class="check">
    <input type="checkbox" {...rest} />
    <span>
      {label}
      {help && <span class="muted small block">{help}</span>}
    </span>
  </label>
);

interface ChoicesProps {
  label: string;
  name: string;
  all: string[];
  chosen: string[];
  /** What the values mean. */
  about?: ReadonlyMap<string, string>;
}

/** Several checkboxes with one name. A chosen value has one even if it is not on offer, so that a save keeps it. */
export const Choices = ({ label, name, all, chosen, about }: ChoicesProps) => (
  <fieldset class="choices">
    <legend>{label}</legend>
    {[...new Set([...all, ...chosen])].map((value) => (
      <Check
        key={value}
        label={value}
        help={about?.get(value)}
        aria-label={value}
        name={name}
        value={value}
        defaultChecked={chosen.includes(value)}
      />
    ))}
  </fieldset>
);

export const SearchBox = ({ label, value, onInput }: { label: string; value: string; onInput: (value: string) => void }) => (
  <div class="search">
    <Search size={16} />
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      value={value}
      autocapitalize="off"
      spellcheck={false}
      onInput={(event) => onInput(event.currentTarget.value)}
    />
  </div>
);
