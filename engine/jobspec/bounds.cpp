// Enforces the limits of bounds_table.cpp on the serialized message, which has only the fields that
// are set. Asking reflection for every field takes several times as long. See bounds.hpp.
#include "engine/jobspec/bounds.hpp"

#include <google/protobuf/wire_format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/jobspec/bounds_table.hpp"
#include "engine/jobspec/field_map.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/options.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/schema/wire/wire_fields.hpp"

namespace drover::jobspec {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using schema::WireField;
using schema::WireFields;

// Protobuf decodes at most 100 levels, and log entries and responses add a few levels around a job.
constexpr int nesting_max = 90;
constexpr std::uint64_t messages_max = 1'000'000;
constexpr Bound uuid_bound{.bytes = 64};

struct MessageBounds;
struct FieldBound {
    const FieldDescriptor* field{};  // null if the field needs no check
    Bound bound{};
    const MessageBounds* inside{};  // null unless the field holds messages that are checked
    unsigned wire_type{};
    bool is_packed{};

    // A known number with another wire type is an unknown field.
    [[nodiscard]] bool matches(const WireField& wire) const {
        return field != nullptr && wire.number == field->number() &&
               (static_cast<unsigned>(wire.whole.front()) & 7U) == wire_type;
    }
};
struct MessageBounds {
    const Descriptor* type{};
    bool is_job = false;
    std::uint64_t total_bytes = 0;
    std::vector<FieldBound> fields;  // by number
};

std::string short_name(const Descriptor& type) {
    return type.full_name().substr(type.file()->package().size() + 1);
}

bool is_stated(const FieldDescriptor& field, const Bound& bound) {
    if (!bound.reason.empty()) return true;
    if (field.is_repeated() && bound.items == 0) return false;
    switch (field.cpp_type()) {
        case FieldDescriptor::CPPTYPE_STRING:
            return bound.bytes != 0;
        case FieldDescriptor::CPPTYPE_MESSAGE:
        case FieldDescriptor::CPPTYPE_BOOL:
        case FieldDescriptor::CPPTYPE_ENUM:
            return true;
        default:  // the walk reads only varints
            return bound.most != 0 &&
                   google::protobuf::internal::WireFormat::WireTypeForFieldType(field.type()) == 0;
    }
}

// The bounds table, resolved against all message types reachable from one root type.
class ResolvedBounds {
public:
    explicit ResolvedBounds(const Descriptor& root) {
        for (const BoundRow& row : bounds_table()) {
            for (const std::string_view field : split(row.fields, ' ')) {
                const std::string key = std::string{row.message} + "." + std::string{field};
                if (!rows_.emplace(key, row.bound).second) gaps_.push_back(key + " has two rows");
            }
        }
        resolve(root);
        for (const auto& [key, bound] : rows_) {
            if (!used_.contains(key)) gaps_.push_back(key + " is no field that is checked");
        }
    }

    [[nodiscard]] const MessageBounds& of(const Descriptor& type) const {
        return messages_.at(type.full_name());
    }
    [[nodiscard]] const std::vector<std::string>& gaps() const { return gaps_; }

private:
    std::optional<Bound> take(const std::string& key) {
        const auto found = rows_.find(key);
        if (found == rows_.end()) return std::nullopt;
        used_.insert(key);
        return found->second;
    }

    Bound bound_of(const FieldDescriptor& field) {
        if (const auto declared = declared_bound(field)) return *declared;
        if (auto own = take(short_name(*field.containing_type()) + "." + field.name())) return *own;
        if (field.options().GetExtension(schema::uuid)) return uuid_bound;
        return take("*." + field.name()).value_or(Bound{});
    }

    const MessageBounds& resolve(const Descriptor& type) {
        const auto [at, is_new] = messages_.try_emplace(type.full_name());
        MessageBounds& resolved = at->second;
        if (!is_new) return resolved;
        resolved.type = &type;
        resolved.is_job = &type == schema::Job::descriptor();
        resolved.total_bytes = take(short_name(type) + ".").value_or(Bound{}).total_bytes;
        for (int i = 0; i < type.field_count(); ++i) {
            const FieldDescriptor& field = *type.field(i);
            const Bound bound = bound_of(field);
            if (!is_stated(field, bound)) gaps_.push_back(field.full_name() + " has no bound");
            const bool descends = field.message_type() != nullptr && bound.reason.empty();
            if (descends || bound.most + bound.bytes + bound.items + bound.total_bytes > 0) {
                const MessageBounds* inside = descends ? &resolve(*field.message_type()) : nullptr;
                const auto number = static_cast<std::size_t>(field.number());
                resolved.fields.resize(std::max(resolved.fields.size(), number + 1));
                resolved.fields[number] = {
                    &field, bound, inside,
                    google::protobuf::internal::WireFormat::WireTypeForField(&field),
                    field.is_packed()};
            }
        }
        return resolved;
    }

    std::map<std::string, Bound> rows_;
    std::set<std::string> used_;
    std::map<std::string, MessageBounds> messages_;
    std::vector<std::string> gaps_;
};

// Names an element in an error: `group "web"`, or `constraint 3` if the element has no name.
std::string shown_part(const FieldDescriptor& field, std::string_view part, int position) {
    if (!field.is_repeated()) return name_in_files(field);
    for (const char* const label : {"name", "label", "key"}) {
        const FieldDescriptor* const found = field.message_type()->FindFieldByName(label);
        if (found == nullptr) continue;
        const std::string name{
            schema::find_field(part, found->number()).value_or(WireField{}).bytes};
        if (!name.empty()) return name_in_files(field) + " " + quoted(name);
    }
    return name_in_files(field) + " " + std::to_string(position + 1);
}

struct Violation {
    std::string text;
    std::vector<std::string> path{};  // innermost first
};
using MaybeViolation = std::optional<Violation>;

Violation too_much(const std::string& subject, std::uint64_t amount, const char* unit,
                   std::uint64_t limit) {
    return {subject + " has " + std::to_string(amount) + " " + unit + ", and the limit is " +
            std::to_string(limit)};
}

// Unsigned values above INT64_MAX are clamped to INT64_MAX.
std::int64_t number_in(std::uint64_t varint, const FieldDescriptor& field) {
    const FieldDescriptor::Type type = field.type();
    if (type == FieldDescriptor::TYPE_SINT32 || type == FieldDescriptor::TYPE_SINT64)
        return google::protobuf::internal::WireFormatLite::ZigZagDecode64(varint);
    if (type == FieldDescriptor::TYPE_UINT64) varint = std::min<std::uint64_t>(varint, INT64_MAX);
    return static_cast<std::int64_t>(varint);
}

MaybeViolation check_number(const FieldBound& one, std::uint64_t varint) {
    if (one.bound.most == 0 || varint <= one.bound.most) return std::nullopt;
    const std::int64_t number = number_in(varint, *one.field);
    const auto most = static_cast<std::int64_t>(one.bound.most);
    if (number >= -most && number <= most) return std::nullopt;
    const bool is_duration = one.field->options().GetExtension(schema::duration);
    const auto shown = [is_duration](std::int64_t value) {
        return is_duration ? duration_text(Duration{value}) : std::to_string(value);
    };
    return Violation{name_in_files(*one.field) + " is " + shown(number) + ", and the limit is " +
                     shown(number < 0 ? -most : most)};
}

MaybeViolation check_text(const FieldBound& one, std::size_t size) {
    if (size <= one.bound.bytes) return std::nullopt;
    const std::string element = one.field->is_repeated() ? "an element of " : "";
    return too_much(element + name_in_files(*one.field), size, "bytes", one.bound.bytes);
}

// Walks one message and stops at the first violation.
class BoundsWalk {
public:
    MaybeViolation check(std::string_view message, const MessageBounds& bounds, int depth) {
        if (++messages_ > messages_max) {
            return Violation{"there are more blocks and values than the limit of " +
                             std::to_string(messages_max)};
        }
        if (bounds.is_job) depth = 0;
        if (depth > nesting_max) {
            return Violation{"values are nested deeper than the limit of " +
                             std::to_string(nesting_max) +
                             " levels, of which a list takes two and a map three"};
        }
        int last_number = 0, position = 0;
        for (WireFields fields{message}; const auto wire = fields.next();) {
            if (std::cmp_greater_equal(wire->number, bounds.fields.size())) continue;
            const FieldBound& one = bounds.fields[static_cast<std::size_t>(wire->number)];
            if (!one.matches(*wire)) continue;
            position = std::exchange(last_number, wire->number) == wire->number ? position + 1 : 0;
            if (auto found = position == 0 ? check_list(one, *wire, fields) : std::nullopt)
                return found;
            if (auto found = check_element(one, *wire, position, depth)) return found;
        }
        if (bounds.total_bytes == 0 || message.size() <= bounds.total_bytes) return std::nullopt;
        return too_much("the " + bounds.type->name(), message.size(), "bytes", bounds.total_bytes);
    }

private:
    // The field's other elements follow the first one, at the start of `rest`.
    MaybeViolation check_list(const FieldBound& one, const WireField& first, WireFields rest) {
        if (one.is_packed) return check_packed(one, first.bytes);
        if (one.bound.items + one.bound.items_in_all + one.bound.total_bytes == 0)
            return std::nullopt;
        std::uint64_t items = 1, size = first.bytes.size();
        for (auto next = rest.next(); next && one.matches(*next); next = rest.next(), ++items)
            size += next->bytes.size();
        return check_sizes(one, items, size);
    }

    MaybeViolation check_packed(const FieldBound& one, std::string_view varints) {
        google::protobuf::io::CodedInputStream in{
            reinterpret_cast<const std::uint8_t*>(varints.data()),
            static_cast<int>(varints.size())};
        std::uint64_t items = 0;
        for (std::uint64_t varint = 0; in.ReadVarint64(&varint); ++items) {
            if (auto found = check_number(one, varint)) return found;
        }
        return check_sizes(one, items, varints.size());
    }

    MaybeViolation check_sizes(const FieldBound& one, std::uint64_t items, std::uint64_t size) {
        const Bound& bound = one.bound;
        if (bound.items != 0 && items > bound.items) {
            return too_much(name_in_files(*one.field), items, "entries", bound.items);
        }
        if (bound.items_in_all != 0) {
            const std::uint64_t in_all = in_all_[one.field->full_name()] += items;
            if (in_all > bound.items_in_all) {
                return too_much(name_in_files(*one.field), in_all,
                                "entries or more in the whole job", bound.items_in_all);
            }
        }
        if (bound.total_bytes == 0 || size <= bound.total_bytes) return std::nullopt;
        return too_much(name_in_files(*one.field), size, "bytes", bound.total_bytes);
    }

    MaybeViolation check_element(const FieldBound& one, const WireField& wire, int position,
                                 int depth) {
        if (one.inside == nullptr)
            return one.bound.bytes != 0 ? check_text(one, wire.bytes.size())
                                        : check_number(one, wire.value);
        MaybeViolation found = check(wire.bytes, *one.inside, depth + 1);
        if (found && one.field->containing_type() != schema::Request::descriptor())
            found->path.push_back(shown_part(*one.field, wire.bytes, position));
        return found;
    }

    std::uint64_t messages_ = 0;
    std::map<std::string_view, std::uint64_t> in_all_;
};

}  // namespace

Result<void> check_bounds(const Message& message) {
    static const ResolvedBounds resolved{*schema::Request::descriptor()};
    std::string bytes;
    if (!message.SerializeToString(&bytes))
        return fail(Errc::invalid_argument, "the " + message.GetDescriptor()->name() +
                                                " is larger than the limit of 2 GiB");
    auto found = BoundsWalk{}.check(bytes, resolved.of(*message.GetDescriptor()), 0);
    if (!found) return {};
    constexpr std::size_t parts_shown_max = 6;
    std::ranges::reverse(found->path);
    found->path.resize(std::min(found->path.size(), parts_shown_max));
    const std::string where = joined(found->path, ", ");
    return fail(Errc::invalid_argument, (where.empty() ? "" : where + ": ") + found->text);
}

std::vector<std::string> gaps_in_bounds(const Descriptor& root) {
    return ResolvedBounds{root}.gaps();
}

}  // namespace drover::jobspec
