import { Notes } from "./notes";

export default function Garden() {
  return <Notes url="garden" />;
}
