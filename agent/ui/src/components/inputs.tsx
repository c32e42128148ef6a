// Inputs whose values live in the address.
import { param, setParams } from "@/lib/router";

export const SearchInput = ({ label }: { label: string }) => (
  <span class="search">
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      data-key="/"
      maxLength={250}
      value={param("search")}
      onInput={(event) => setParams({ search: event.currentTarget.value }, param("search") !== "")}
    />
    <kbd>/</kbd>
  </span>
);

/** `options` are pairs of a value and its label. */
export const ParamSelect = ({ name, label, options }: { name: string; label: string; options: string[][] }) => (
  <select
    aria-label={label}
    value={options.some(([value]) => value === param(name)) ? param(name) : ""}
    onChange={(event) => setParams({ [name]: event.currentTarget.value })}
  >
    {options.map(([value, text]) => (
      <option key={value} value={value}>
        {text ?? value}
      </option>
    ))}
  </select>
);
