import { Labels } from "./Field";

type Props = { label?: string; name?: string; help?: string; optional?: boolean };

/**
 * One masked line. It is a textarea, because password managers take secrets from input elements whatever a page asks
 * of them, and would then fill them into stored pages of this origin.
 */
export const SecretField = ({ label = "Secret key", name = "secret", help, optional }: Props) => (
  <Labels label={label} help={help}>
    {(ids) => (
      <textarea
        {...ids}
        class="secret"
        name={name}
        required={!optional}
        rows={1}
        wrap="off"
        aria-multiline={false}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        ref={(field) => field?.setAttribute("autocorrect", "off")}
        onKeyDown={(event) => {
          if (event.key !== "Enter" || event.isComposing) return;
          event.preventDefault();
          event.currentTarget.form?.requestSubmit();
        }}
        onInput={({ currentTarget: field }) => {
          if (field.value.includes("\n")) field.value = field.value.replaceAll("\n", ""); // pasted
        }}
      />
    )}
  </Labels>
);
