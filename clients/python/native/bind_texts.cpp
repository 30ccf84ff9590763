// Binds nodes, live texts and XML. Positions count UTF-16 code units; the package converts them.
#include "base/bytes.hpp"
#include "part.hpp"

namespace syncline::python {
namespace {

using NodePart = Part<Node>;
using TextPart = Part<LiveText>;
using XmlPart = Part<LiveXml>;

/// Returns the node of a member or element, which stays with the container.
NodePart node_in(Place& container, nb::handle key) {
  const Session::Entry entry(container.session());
  const Step step = step_in(container, key);
  const Node above = container.node();
  const Node pinned = above.path().empty() ? above : above.pin();
  return {container.document(), std::visit([&](const auto& name) { return pinned[name]; }, step)};
}

NodePart root_node(Place& top, nb::handle name) {
  const Session::Entry entry(top.session());
  return {top.document(), top.document()->object().root(text_of(name, "name"))};
}

void bind_nodes(nb::module_& module) {
  module.def("node_in", node_in, kGiven, kAny);
  module.def("root_node", root_node, kGiven, kAny);
  nb::class_<NodePart>(module, "Node")
      .def("text", [](const NodePart& part) { return part.derive(std::mem_fn(&Node::text)); })
      .def("xml", [](const NodePart& part) {
        return part.derive([](const Node& node) { return node.xml().pin(); });
      });
}

void splice(const TextPart& part, std::size_t index, std::size_t length, nb::handle given) {
  const std::string_view inserted = text_of(given, "text");
  part.write([&](const LiveText& text) {
    if (length == 0) return text.insert(index, inserted);
    // Inserted behind the old characters, the new ones take on their formats.
    part.document->batch([&] {
      if (!inserted.empty()) text.insert(index + length, inserted);
      text.erase(index, length);
    });
  });
}

Value cursor_at(const TextPart& part, std::size_t index, bool follows_next) {
  using Side = RelativePosition::Side;
  Value cursor;
  part.write([&](const LiveText& text) {
    cursor = text.cursor(index, follows_next ? Side::kNext : Side::kPrevious).to_value();
  });
  return cursor;
}

/// Returns the indexes, in characters, of the characters that take two code units.
Value wide_indexes(const LiveText& text) {
  const std::string bytes = text.string();
  Value::Array indexes;
  if (bytes.size() == text.size()) return indexes;
  std::size_t index = 0;
  for (const char one : bytes) {
    const auto byte = static_cast<unsigned char>(one);
    if (byte >= 0xf0) indexes.emplace_back(index);
    index += continues_character(byte) ? 0 : 1;
  }
  return indexes;
}

/// Returns a value that changes with the text: a deletion changes its size, and an insertion
/// anywhere in the object a clock.
nb::object revision_of(const TextPart& part) {
  const Session::Entry entry(part.session());
  const crdt::StateVector state = part.document->live().doc().state_vector();
  std::uint64_t units = 0;
  for (const auto& [client, clock] : state.clocks()) units += clock;
  return nb::make_tuple(part.document->generation(), units, part.handle.size());
}

void bind_text(nb::module_& module) {
  nb::class_<TextPart>(module, "Text")
      .def("string", reading<LiveText>(&LiveText::string))
      .def("size", reading<LiveText>(&LiveText::size))
      .def("wide_indexes", reading<LiveText>(wide_indexes))
      .def("revision", revision_of)
      .def("delta",
           reading<LiveText>([](const LiveText& text) { return delta_to_value(text.delta()); }))
      .def("observe", &TextPart::observe)
      .def("splice", splice)
      .def(
          "assign",
          [](const TextPart& part, nb::handle wanted) {
            part.write([&](const LiveText& text) { text.assign(text_of(wanted, "text")); });
          },
          kAny)
      .def(
          "apply_delta",
          [](const TextPart& part, nb::handle given) {
            const TextDelta delta = delta_from_value(from_python(given));
            part.write([&](const LiveText& text) { text.apply_delta(delta); });
          },
          kAny)
      .def("cursor",
           [](const TextPart& part, std::size_t index, bool follows_next) {
             return to_python(cursor_at(part, index, follows_next));
           })
      .def(
          "index_of",
          [](const TextPart& part, nb::handle given) {
            const RelativePosition cursor = RelativePosition::from_value(from_python(given));
            return part.read([&](const LiveText& text) {
              const std::optional<std::size_t> index = text.index_of(cursor);
              return index ? Value(*index) : Value();
            });
          },
          kAny);
}

void bind_xml(nb::module_& module) {
  nb::class_<XmlPart>(module, "Xml")
      .def("name", reading<LiveXml>(&LiveXml::name))
      .def("is_text", reading<LiveXml>(&LiveXml::is_text))
      .def("size", reading<LiveXml>(&LiveXml::size))
      .def("string", reading<LiveXml>(&LiveXml::string))
      .def("attributes", reading<LiveXml>(&LiveXml::attributes))
      .def("observe", &XmlPart::observe)
      .def("text", [](const XmlPart& part) { return part.derive(std::mem_fn(&LiveXml::text)); })
      .def("child",
           [](const XmlPart& part, std::size_t index) {
             return part.derive([&](const LiveXml& xml) { return xml[index].pin(); });
           })
      .def(
          "insert_element",
          [](const XmlPart& part, std::size_t index, nb::handle name, nb::handle given) {
            const Value attributes = from_python(given);
            return part.derive([&](const LiveXml& xml) {
              return xml.insert_element(index, text_of(name, "name"), attributes).pin();
            });
          },
          kGiven, kAny, kAny)
      .def(
          "insert_text",
          [](const XmlPart& part, std::size_t index, nb::handle text) {
            return part.derive(
                [&](const LiveXml& xml) { return xml.insert_text(index, text_of(text, "text")); });
          },
          kGiven, kAny)
      .def("erase",
           [](const XmlPart& part, std::size_t index) {
             part.write([&](const LiveXml& xml) { xml.erase(index); });
           })
      .def(
          "set_attribute",
          [](const XmlPart& part, nb::handle name, nb::handle given) {
            const Value value = from_python(given);
            part.write(
                [&](const LiveXml& xml) { xml.set_attribute(text_of(name, "name"), value); });
          },
          kAny, kAny)
      .def(
          "remove_attribute",
          [](const XmlPart& part, nb::handle name) {
            part.write([&](const LiveXml& xml) { xml.remove_attribute(text_of(name, "name")); });
          },
          kAny);
}

}  // namespace

void bind_texts(nb::module_& module) {
  bind_nodes(module);
  bind_text(module);
  bind_xml(module);
}

}  // namespace syncline::python
