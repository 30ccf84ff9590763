// Stands for the package's index, whose views need native code.
export { default as AppState } from "react-native/Libraries/AppState/AppState";
export const [Image, Text, TextInput, View] = ["Image", "Text", "TextInput", "View"];
