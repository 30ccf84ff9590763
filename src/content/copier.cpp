#include "content/copier.hpp"

#include <utility>

#include "content/diff.hpp"
#include "content/move_log.hpp"
#include "content/rich_values.hpp"
#include "content/sequence_edit.hpp"
#include "content/tree.hpp"
#include "crdt/inspect.hpp"
#include "encoding/tuning.hpp"

namespace syncline::content {
namespace {

const Value* value_at(const Value& value, const Path& path) {
  const Value* at = &value;
  for (auto step = path.begin(); step != path.end() && at != nullptr; ++step) {
    if (const auto* const index = std::get_if<std::size_t>(&*step)) {
      at = at->is_array() && *index < at->items().size() ? &at->items()[*index] : nullptr;
    } else {
      at = at->find(std::get<std::string>(*step));
    }
  }
  return at;
}

void each_record(const Value& value, FunctionRef<void(const Value&, RecordKey)> visit) {
  if (std::optional<RecordKey> key = RecordKey::of(value)) visit(value, *std::move(key));
  if (value.is_array())
    for (const Value& item : value.items()) each_record(item, visit);
  if (value.is_object())
    for (const auto& [name, member] : value.members()) each_record(member, visit);
}

/// A document in which one value is built and edited.
class Scratch {
 public:
  Map root() { return Map(*doc_.root("scratch", TypeKind::kMap).value()); }
  Result<ContentNode> read() { return read_content(*root().get(kKey)); }

  static constexpr const char* kKey = "value";

 private:
  Doc doc_{{.client = 1, .cleanup = false}};
};

/// Returns `json` as a new value without a model.
Result<ContentNode> node_of(const Value& json, TypedForms typed_forms) {
  if (!json.is_object() && !json.is_array())
    return ContentNode{.kind = ContentNode::Kind::kValue, .value = json};
  Path at;
  SYNCLINE_TRY_ASSIGN(input, stored_like(json, {}, at, typed_forms));
  Scratch scratch;
  scratch.root().set(Scratch::kKey, std::move(input));
  return scratch.read();
}

}  // namespace

void Copy::complete(Doc& doc, ID made, const Writer& writer) const {
  SharedType* const type = crdt::live_type_at(doc, made);
  fill(type, content);
  if (writer.moves() == nullptr) return;
  for (const Part& part : parts) {
    SharedType* const inner = part.path.empty() ? nullptr : Tree(*type).find(part.path).type();
    if (part.path.empty() || inner != nullptr)
      writer.moves()->note_copy(*part.source, doc, inner != nullptr ? inner->id() : made,
                                part.is_exact, part.is_equal);
  }
}

/// The stored list elements that have a key.
class Copier::Candidates {
 public:
  struct Place {
    SharedType* list;
    std::size_t index;
  };

  void add_element(SharedType& list, std::size_t index, const Element& element, int depth = 0) {
    if (std::optional<RecordKey> key = RecordKey::of(element))
      places.add(*std::move(key), {&list, index});
    add_inside(element, depth);
  }

  void add_inside(const Element& element, int depth = 0) {
    if (depth > static_cast<int>(encoding::kMaxDepth)) return;
    if (is_type(element, TypeKind::kArray)) {
      const std::vector<Element> elements = Array(*type_in(element)).elements();
      for (std::size_t i = 0; i < elements.size(); ++i)
        add_element(*type_in(element), i, elements[i], depth + 1);
    } else if (is_type(element, TypeKind::kMap)) {
      const Map map(*type_in(element));
      for (const std::string& key : map.keys()) add_inside(*map.get(key), depth + 1);
    }
  }

  RecordsByKey<Place> places;
};

void Copier::add(const Value& value, std::span<const SourceAt> sources) {
  for (const auto& [path, source] : sources)
    if (const Value* const part = value_at(value, path); part != nullptr && source)
      sources_.emplace(part, Known{source});
}

bool Copier::pair_records(std::span<const TreeTouch> touches,
                          std::span<const Value* const> inserted, const Value* read) {
  if (inserted.empty()) return false;
  Candidates candidates;
  for (const TreeTouch& touch : touches) {
    if (touch.kind == TreeTouch::Kind::kAdd) continue;
    if (touch.key) candidates.add_inside(*Map(*touch.type).get(*touch.key));
    for (std::size_t i = touch.index; i < touch.index + touch.count; ++i)
      candidates.add_element(*touch.type, i, Array(*touch.type).get(i));
  }
  return pair(candidates, inserted, read);
}

bool Copier::pair_records(SharedType& stored, const Value& inserted, const Value* read) {
  Candidates candidates;
  candidates.add_inside(&stored);
  const Value* const whole = &inserted;
  return pair(candidates, {&whole, 1}, read);
}

bool Copier::pair(const Candidates& candidates, std::span<const Value* const> inserted,
                  const Value* read) {
  if (candidates.places.empty()) return false;
  std::optional<RecordsByKey<const Value*>> read_records;
  const auto as_read = [&](const RecordKey& key) -> const Value* {
    if (read == nullptr) return nullptr;
    if (!read_records) {
      read_records.emplace();
      each_record(*read, [&](const Value& record, RecordKey its) {
        read_records->add(std::move(its), &record);
      });
    }
    const Value* const* const found = read_records->find(key);
    return found != nullptr ? *found : nullptr;
  };
  const std::size_t before = sources_.size();
  for (const Value* const value : inserted) {
    each_record(*value, [&](const Value& record, const RecordKey& key) {
      const Candidates::Place* const place = candidates.places.find(key);
      if (place == nullptr || has_source(record)) return;
      if (SharedSource source =
              read_source(Array(*place->list).get(place->index),
                          element_id(*place->list, place->index), writer_.moves()))
        sources_.emplace(&record, Known{std::move(source), as_read(key)});
    });
  }
  return sources_.size() > before;
}

Result<Copy> Copier::edited(const Known& known, const Value& json, const Shape& shape) const {
  const ContentNode& content = known.source->content;
  Scratch scratch;
  fill(scratch.root().set(Scratch::kKey, input_of(content)), content);
  const Writer plain(nullptr, writer_.typed_forms());
  Diff diff(known.read != nullptr ? plain.of_draft() : plain, Grain::kFine, likeness_);
  const Seen seen{.has_baseline = known.read != nullptr, .json = known.read};
  SYNCLINE_TRY(diff.plan_member(scratch.root(), Scratch::kKey, Wanted(json, shape), seen));
  const bool is_exact = diff.touches().empty();
  diff.apply(scratch.root().type().doc());
  SYNCLINE_TRY_ASSIGN(node, scratch.read());
  return Copy{std::move(node), {{{}, known.source, is_exact, false}}};
}

Result<std::optional<Copy>> Copier::copy_for(const Value& json, const Shape& shape,
                                             bool by_key) const {
  using Made = std::optional<Copy>;
  by_key = by_key && writer_.moves() != nullptr && writer_.moves()->has_removed_records();
  if (sources_.empty() && !by_key) return Made();
  Known known;
  if (const auto given = sources_.find(&json); given != sources_.end()) {
    known = given->second;
  } else if (const std::optional<RecordKey> key = by_key ? RecordKey::of(json) : std::nullopt) {
    known.source = writer_.moves()->removed_record(*key);
  }
  if (known.source) {
    SYNCLINE_TRY_ASSIGN(copy, edited(known, json, shape));
    return Made(std::move(copy));
  }
  if ((!json.is_object() && !json.is_array()) || names_kind(json, writer_.typed_forms()))
    return Made();

  const bool is_list = json.is_array();
  const std::size_t size = is_list ? json.items().size() : json.members().size();
  const auto part = [&](std::size_t i) -> const Value& {
    return is_list ? json.items()[i] : json.members()[i].second;
  };
  std::map<std::size_t, Copy> copies;
  for (std::size_t i = 0; i < size; ++i) {
    const Shape& inner = is_list ? shape.element() : *shape.member(json.members()[i].first);
    SYNCLINE_TRY_ASSIGN(copy, copy_for(part(i), inner, by_key));
    if (copy) copies.emplace(i, *std::move(copy));
  }
  if (copies.empty()) return Made();
  Copy whole{{.type = is_list ? TypeKind::kArray : TypeKind::kMap}, {}};
  for (std::size_t i = 0; i < size; ++i) {
    if (!copies.contains(i)) {
      SYNCLINE_TRY_ASSIGN(node, node_of(part(i), writer_.typed_forms()));
      copies[i].content = std::move(node);
    }
    Copy& inner = copies[i];
    inner.content.key = is_list ? "" : json.members()[i].first;
    for (Copy::Part& each : inner.parts) {
      Path path = is_list ? Path{i} : Path{inner.content.key};
      path.insert(path.end(), each.path.begin(), each.path.end());
      each.path = std::move(path);
      whole.parts.push_back(std::move(each));
    }
    (is_list ? whole.content.children : whole.content.entries).push_back(std::move(inner.content));
  }
  return Made(std::move(whole));
}

}  // namespace syncline::content
