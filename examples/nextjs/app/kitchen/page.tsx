import { Notes } from "../notes";

export default function Kitchen() {
  return <Notes url="kitchen" />;
}
