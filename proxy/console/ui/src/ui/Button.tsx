import type { LucideIcon } from "lucide-preact";
import type { ComponentProps } from "preact";

type Props = Omit<ComponentProps<"button">, "icon" | "label"> & { icon?: LucideIcon; kind?: "primary" | "danger" };

export const Button = ({ icon: Icon, kind, children, ...rest }: Props) => (
  <button type="button" class={`button ${kind ?? ""}`} {...rest}>
    {Icon && <Icon size={16} />}
    {children}
  </button>
);

export const IconButton = ({ icon: Icon, label, ...rest }: Props & { icon: LucideIcon; label: string }) => (
  <button type="button" class="icon-button" aria-label={label} title={label} {...rest}>
    <Icon size={16} />
  </button>
);
