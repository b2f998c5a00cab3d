interface Props {
  label: string;
  /** The text of the choice "". */
  all: string;
  nodes?: { id: string; addresses: { public: string } }[];
  value: string;
  onChoose: (id: string) => void;
}

export const NodeChoice = ({ label, all, nodes, value, onChoose }: Props) => (
  <select aria-label={label} value={value} onChange={(event) => onChoose(event.currentTarget.value)}>
    <option value="">{all}</option>
    {nodes?.map(({ id, addresses }) => (
      <option key={id} value={id}>
        Node {addresses.public}
      </option>
    ))}
  </select>
);
