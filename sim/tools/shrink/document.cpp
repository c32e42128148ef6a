#include "sim/tools/shrink/document.hpp"

#include <algorithm>

#include "sim/scenario/reader/yaml_document.hpp"

namespace drover::sim {
namespace {

Document document_of(const YAML::Node& node, const std::string& key) {
    using Kind = Document::Kind;
    Document document{node.IsMap()        ? Kind::map
                      : node.IsSequence() ? Kind::list
                                          : Kind::scalar,
                      key};
    if (node.IsScalar()) document.value = node.Scalar();
    for (const auto& child : node)
        document.children.push_back(node.IsMap() ? document_of(child.second, child.first.Scalar())
                                                 : document_of(child, ""));
    return document;
}

bool has_lines(const Document& document) {
    return document.value.contains('\n') || std::ranges::any_of(document.children, has_lines);
}

// Each step, job or phase takes one line, as in a file that a person writes.
void emit(YAML::Emitter& out, const Document& document, int depth) {
    if (document.kind == Document::Kind::scalar) {
        if (!has_lines(document)) return void(out << document.value);
        out << YAML::Literal << document.value.substr(0, document.value.find_last_not_of('\n') + 1);
        return;
    }
    const bool is_map = document.kind == Document::Kind::map;
    if (document.children.empty() || (depth > 1 && !has_lines(document))) out << YAML::Flow;
    out << (is_map ? YAML::BeginMap : YAML::BeginSeq);
    for (const Document& child : document.children) {
        if (is_map) out << child.key;
        emit(out, child, depth + 1);
    }
    out << (is_map ? YAML::EndMap : YAML::EndSeq);
}

}  // namespace

Document Document::parse(const std::string& yaml) { return document_of(load_document(yaml), ""); }

std::string Document::yaml() const {
    YAML::Emitter out;
    emit(out, *this, 0);
    return std::string{out.c_str()} + "\n";
}

Document* Document::find(std::string_view name) {
    const auto found = std::ranges::find(children, name, &Document::key);
    return found == children.end() ? nullptr : &*found;
}

const Document* Document::find(std::string_view name) const {
    const auto found = std::ranges::find(children, name, &Document::key);
    return found == children.end() ? nullptr : &*found;
}

std::string_view Document::text(std::string_view name) const {
    const Document* const found = find(name);
    return found == nullptr ? std::string_view{} : found->value;
}

Document& Document::at(const std::string& name, Kind kind_if_new) {
    if (Document* const found = find(name)) return *found;
    children.push_back({kind_if_new, name});
    return children.back();
}

void Document::erase(std::string_view name) {
    std::erase_if(children, [&](const Document& child) { return child.key == name; });
}

std::size_t Document::count_items(std::string_view name) const {
    if (kind == Kind::list && key == name) return children.size();
    std::size_t count = 0;
    for (const Document& child : children) count += child.count_items(name);
    return count;
}

}  // namespace drover::sim
