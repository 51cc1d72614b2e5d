/** Shows advice from the server, in which backticks enclose commands and settings. */
export const Advice = ({ text }: { text: string }) => (
  <p class="advice">{text.split(/`([^`]+)`/).map((part, i) => (i % 2 === 1 ? <code key={i}>{part}</code> : part))}</p>
);
