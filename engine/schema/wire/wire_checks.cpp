#include "engine/schema/wire/wire_checks.hpp"

#include <google/protobuf/descriptor.h>

#include <cstring>
#include <map>
#include <set>
#include <vector>

#include "engine/schema/client_state.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/schema/wire/wire_fields.hpp"

namespace drover::schema {
namespace {

namespace pb = google::protobuf;

struct WireLayout {
    struct Field {
        const WireLayout* inside{};  // null unless the field is a message
        bool is_text{};
    };
    [[nodiscard]] Field field(int number) const {
        const auto at = static_cast<std::size_t>(number);
        return at < fields.size() ? fields[at] : Field{};
    }

    std::vector<Field> fields;  // by number
};

// Covers requests, responses, log entries and a node's records.
class WireLayouts {
public:
    WireLayouts() {
        add_file(*Request::descriptor()->file());
        add_file(*ClientTaskRecord::descriptor()->file());
    }

    [[nodiscard]] const WireLayout* find(const pb::Descriptor& type) const {
        const auto known = types_.find(&type);
        return known != types_.end() ? &known->second : nullptr;
    }

private:
    void add_file(const pb::FileDescriptor& file) {
        if (file.package() != Request::descriptor()->file()->package()) return;
        if (!files_.insert(file.name()).second) return;
        for (int i = 0; i < file.message_type_count(); ++i) (void)add(*file.message_type(i));
        for (int i = 0; i < file.dependency_count(); ++i) add_file(*file.dependency(i));
    }
    const WireLayout& add(const pb::Descriptor& type) {
        const auto [at, is_new] = types_.try_emplace(&type);
        WireLayout& layout = at->second;  // its address is stable, so a type may contain itself
        if (!is_new) return layout;
        for (int i = 0; i < type.field_count(); ++i) {
            const pb::FieldDescriptor& field = *type.field(i);
            const bool is_text = field.type() == pb::FieldDescriptor::TYPE_STRING;
            const pb::Descriptor* const inside = field.message_type();
            if (!is_text && inside == nullptr) continue;
            const auto number = static_cast<std::size_t>(field.number());
            if (layout.fields.size() <= number) layout.fields.resize(number + 1);
            layout.fields[number] = {is_text ? nullptr : &add(*inside), is_text};
        }
        return layout;
    }

    std::set<std::string_view> files_;
    std::map<const pb::Descriptor*, WireLayout> types_;  // for lookups only, never iterated
};

const WireLayout* wire_layout_of(const pb::Descriptor& type) {
    static const WireLayouts layouts;
    return layouts.find(type);
}

bool fields_ascend(std::string_view bytes, const WireLayout& layout) {
    WireFields fields{bytes};
    int last = 0;
    while (const auto field = fields.next()) {
        if (field->number < last) return false;
        last = field->number;
        if (field->bytes.empty()) continue;
        const WireLayout* const inside = layout.field(last).inside;
        if (inside != nullptr && !fields_ascend(field->bytes, *inside)) return false;
    }
    return fields.rest().empty();
}

bool is_ascii(std::string_view text) {
    std::uint64_t bits = 0;
    for (std::uint64_t word = 0; text.size() >= sizeof word; text.remove_prefix(sizeof word)) {
        std::memcpy(&word, text.data(), sizeof word);
        bits |= word;
    }
    for (const char byte : text) bits |= static_cast<std::uint8_t>(byte);
    return (bits & 0x8080808080808080U) == 0;
}

bool fields_are_plain(std::string_view bytes, const WireLayout& layout, int depth_left) {
    if (depth_left < 0) return false;
    WireFields fields{bytes};
    while (const auto field = fields.next()) {
        const auto [inside, is_text] = layout.field(field->number);
        if (is_text && !is_ascii(field->bytes)) return false;
        if (inside != nullptr && !fields_are_plain(field->bytes, *inside, depth_left - 1))
            return false;
    }
    return fields.rest().empty();
}

}  // namespace

bool is_in_order(std::string_view bytes, const pb::Descriptor& type) {
    const WireLayout* const layout = wire_layout_of(type);
    return layout != nullptr && fields_ascend(bytes, *layout);
}

bool is_plain(std::string_view bytes, const pb::Descriptor& type) {
    const WireLayout* const layout = wire_layout_of(type);
    return layout != nullptr && fields_are_plain(bytes, *layout, plain_depth_max);
}

}  // namespace drover::schema
