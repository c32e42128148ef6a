// See json_printer.hpp. Protobuf serializes known fields in ascending order, as the JSON lists
// them.
#include "engine/schema/json/json_printer.hpp"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/message.h>
#include <google/protobuf/wire_format.h>

#include <algorithm>
#include <bit>
#include <map>
#include <vector>

#include "engine/base/base64.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/field_plan.hpp"
#include "engine/schema/json/json_scalars.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/value.pb.h"
#include "engine/schema/wire/wire_fields.hpp"

namespace drover::schema {

namespace pb = google::protobuf;

struct JsonLayout {
    enum class Form : std::uint8_t { members, free_value, free_object };
    struct Field {
        const FieldPlan* plan{};
        int number{};
        pb::FieldDescriptor::Type type{};
        bool is_repeated{};
        unsigned wire_type{};
        std::string key{};       // with the comma before it and the colon after it
        std::string blank{};     // its value while it is absent
        std::size_t blank_at{};  // in `blanks`
        const JsonLayout* inside{};
    };

    [[nodiscard]] const Field& field(int number) const {
        return *std::ranges::lower_bound(fields, number, {}, &Field::number);
    }

    Form form{};
    std::vector<Field> fields;  // by number
    std::string blanks;         // the members of an empty message, each after a comma
};

namespace {

using Field = JsonLayout::Field;
using Layouts = std::map<std::string_view, JsonLayout>;
using Type = pb::FieldDescriptor;
using Wire = pb::internal::WireFormatLite;

const JsonLayout& add_layout(const pb::Message& prototype, Layouts& layouts) {
    const pb::Descriptor* const type = prototype.GetDescriptor();
    const auto [at, is_new] = layouts.try_emplace(type->full_name());
    JsonLayout& layout = at->second;
    if (!is_new) return layout;
    if (type == Value::descriptor()) layout.form = JsonLayout::Form::free_value;
    if (type == ObjectValue::descriptor()) layout.form = JsonLayout::Form::free_object;
    if (layout.form != JsonLayout::Form::members) return layout;
    for (const FieldPlan& plan : plan_of(*type).fields) {
        Field field{&plan, plan.field->number(), plan.field->type(), plan.field->is_repeated(),
                    pb::internal::WireFormat::WireTypeForField(plan.field)};
        field.key = ',' + print_json(plan.json_name) + ':';
        field.blank = print_json(to_json_member(prototype, plan.json_name));
        field.blank_at = layout.blanks.size();
        if (!plan.hidden && !plan.omit_empty) layout.blanks += field.key + field.blank;
        if (const pb::Descriptor* inside = plan.field->message_type(); inside && !plan.hidden)
            field.inside = &add_layout(
                *pb::MessageFactory::generated_factory()->GetPrototype(inside), layouts);
        layout.fields.push_back(std::move(field));
    }
    return layout;
}

// A newer release may have given a known number another type. Protobuf keeps that as an unknown
// field.
bool is_of(const Field& field, const WireField& wire) {
    return wire.number == field.number &&
           (static_cast<unsigned>(wire.whole.front()) & 7U) == field.wire_type;
}

// Returns the field's occurrences, which follow each other, with their tags.
std::string_view occurrences_of(const Field& field, std::string_view bytes) {
    WireFields fields{bytes};
    auto one = fields.next();
    while (one && !is_of(field, *one)) one = fields.next();
    if (!one) return {};
    const char* const first = one->whole.data();
    std::size_t size = 0;
    for (; one && is_of(field, *one); one = fields.next()) size += one->whole.size();
    return {first, size};
}

std::string_view bytes_in(std::string_view message, int number) {
    return find_field(message, number).value_or(WireField{}).bytes;
}

void print_id(std::string_view bytes, std::string& out) {
    out += '"';
    if (const auto id = Uuid::from_raw(bytes)) id->append_text(out);
    out += '"';
}

// Each item was printed after a comma. The first comma becomes the opening bracket.
void enclose(std::size_t start, char opening, char closing, std::string& out) {
    if (out.size() == start) out += ',';
    out[start] = opening;
    out += closing;
}

void print_free_value(std::string_view bytes, std::string& out);

void print_free_object(std::string_view bytes, std::string& out) {
    const std::size_t start = out.size();
    for (WireFields pairs{bytes}; const auto pair = pairs.next();) {
        if (pair->number != ObjectValue::kFieldsFieldNumber) continue;
        print_text(bytes_in(pair->bytes, ValuePair::kKeyFieldNumber), out += ',');
        print_free_value(bytes_in(pair->bytes, ValuePair::kValueFieldNumber), out += ':');
    }
    enclose(start, '{', '}', out);
}

void print_free_list(std::string_view bytes, std::string& out) {
    const std::size_t start = out.size();
    for (WireFields items{bytes}; const auto item = items.next();) {
        if (item->number == ListValue::kItemsFieldNumber) print_free_value(item->bytes, out += ',');
    }
    enclose(start, '[', ']', out);
}

void print_free_value(std::string_view bytes, std::string& out) {
    const WireField kind = WireFields{bytes}.next().value_or(WireField{});
    switch (kind.number) {
        case Value::kBoolean:
            out += kind.value != 0 ? "true" : "false";
            return;
        case Value::kInteger:
            return print_number(Wire::ZigZagDecode64(kind.value), out);
        case Value::kReal:
            return print_real(std::bit_cast<double>(little_endian(kind.bytes)), out);
        case Value::kText:
            return print_text(kind.bytes, out);
        case Value::kList:
            return print_free_list(kind.bytes, out);
        case Value::kObject:
            return print_free_object(kind.bytes, out);
        default:
            out += "null";
    }
}

void print_message(const JsonLayout& layout, std::string_view bytes, int left_out,
                   std::string& out);

void print_enum(const pb::EnumDescriptor& type, int number, std::string& out) {
    const pb::EnumValueDescriptor* const known = type.FindValueByNumber(number);
    print_text(known != nullptr
                   ? known->name()
                   : "UNKNOWN_ENUM_VALUE_" + type.name() + "_" + std::to_string(number),
               out);
}

// `bits` is a varint, or the bytes of a field with a fixed size.
void print_numeric(const Field& field, std::uint64_t bits, std::string& out) {
    const auto low = static_cast<std::uint32_t>(bits);
    switch (field.type) {
        case Type::TYPE_BOOL:
            out += bits != 0 ? "true" : "false";
            return;
        case Type::TYPE_ENUM:
            return print_enum(*field.plan->field->enum_type(), static_cast<int>(low), out);
        case Type::TYPE_DOUBLE:
            return print_real(std::bit_cast<double>(bits), out);
        case Type::TYPE_FLOAT:
            return print_real(std::bit_cast<float>(low), out);
        case Type::TYPE_INT32:
        case Type::TYPE_SFIXED32:
            return print_number(static_cast<std::int32_t>(low), out);
        case Type::TYPE_SINT32:
        case Type::TYPE_SINT64:
            return print_number(Wire::ZigZagDecode64(bits), out);
        case Type::TYPE_INT64:
        case Type::TYPE_SFIXED64: {
            const auto value = static_cast<std::int64_t>(bits);
            return field.plan->rfc3339 ? print_text(rfc3339_text(value), out)
                                       : print_number(value, out);
        }
        default:
            return print_number(bits, out);
    }
}

void print_one(const Field& field, const WireField& wire, std::string& out) {
    if (field.inside != nullptr) return print_message(*field.inside, wire.bytes, 0, out);
    if (field.plan->uuid) return print_id(wire.bytes, out);
    if (field.type == Type::TYPE_STRING) return print_text(wire.bytes, out);
    if (field.type != Type::TYPE_BYTES)
        return print_numeric(field, wire.value | little_endian(wire.bytes), out);
    if (wire.bytes.empty())
        out += "null";
    else
        print_text(base64_encoded(wire.bytes), out);
}

void print_packed(const Field& field, std::string_view bytes, std::string& out) {
    const auto kind = pb::internal::WireFormat::WireTypeForFieldType(field.type);
    pb::io::CodedInputStream in{reinterpret_cast<const std::uint8_t*>(bytes.data()),
                                static_cast<int>(bytes.size())};
    for (std::uint64_t bits = 0; in.BytesUntilLimit() > 0;) {
        std::uint32_t low = 0;
        if (kind == Wire::WIRETYPE_VARINT) in.ReadVarint64(&bits);
        if (kind == Wire::WIRETYPE_FIXED64) in.ReadLittleEndian64(&bits);
        if (kind == Wire::WIRETYPE_FIXED32 && in.ReadLittleEndian32(&low)) bits = low;
        print_numeric(field, bits, out += ',');
    }
}

void print_field(const Field& field, std::string_view occurrences, std::string& out);

void print_map(const Field& field, std::string_view occurrences, std::string& out) {
    const FieldPlan& plan = *field.plan;
    const int key_number = plan.map_key->number();
    std::vector<std::pair<std::string_view, std::string_view>> rows;
    for (WireFields all{occurrences}; const auto row = all.next();)
        rows.emplace_back(bytes_in(row->bytes, key_number), row->bytes);
    const auto key_of = [](const auto& row) { return row.first; };
    if (!std::ranges::is_sorted(rows, {}, key_of)) std::ranges::stable_sort(rows, {}, key_of);
    const std::size_t start = out.size();
    for (const auto& [key, row] : rows) {
        print_text(key, out += ',');
        out += ':';
        if (plan.map_value == nullptr) {
            print_message(*field.inside, row, plan.key_shown ? 0 : key_number, out);
        } else {
            const Field& value = field.inside->field(plan.map_value->number());
            print_field(value, occurrences_of(value, row), out);
        }
    }
    enclose(start, '{', '}', out);
}

void print_field(const Field& field, std::string_view occurrences, std::string& out) {
    if (occurrences.empty() || field.plan->secret) {
        out += occurrences.empty() ? field.blank : field.is_repeated ? "null" : R"("")";
        return;
    }
    if (field.plan->map_key != nullptr) return print_map(field, occurrences, out);
    if (!field.is_repeated) return print_one(field, *WireFields{occurrences}.next(), out);
    const std::size_t start = out.size();
    const bool is_packed = field.plan->field->is_packed();
    for (WireFields all{occurrences}; const auto one = all.next();)
        is_packed ? print_packed(field, one->bytes, out) : print_one(field, *one, out += ',');
    enclose(start, '[', ']', out);
}

void print_message(const JsonLayout& layout, std::string_view bytes, int left_out,
                   std::string& out) {
    if (layout.form == JsonLayout::Form::free_value) return print_free_value(bytes, out);
    if (layout.form == JsonLayout::Form::free_object) return print_free_object(bytes, out);
    const std::size_t start = out.size();
    std::size_t blanks_done = 0;
    WireFields fields{bytes};
    auto wire = fields.next();
    for (auto field = layout.fields.begin(); field != layout.fields.end(); ++field) {
        const char* const first = wire ? wire->whole.data() : nullptr;
        std::size_t size = 0;
        for (; wire && is_of(*field, *wire); wire = fields.next()) size += wire->whole.size();
        if (size == 0 && field->number != left_out) continue;
        out.append(layout.blanks, blanks_done, field->blank_at - blanks_done);
        blanks_done = field + 1 == layout.fields.end() ? layout.blanks.size() : field[1].blank_at;
        if (field->plan->hidden || field->number == left_out) continue;
        print_field(*field, {first, size}, out += field->key);
    }
    out.append(layout.blanks, blanks_done);
    enclose(start, '{', '}', out);
}

}  // namespace

std::shared_ptr<const JsonLayout> make_json_layout(const pb::Message& prototype) {
    const auto all = std::make_shared<Layouts>();
    return {all, &add_layout(prototype, *all)};
}

JsonPrinter& JsonPrinter::text(std::string_view value) {
    print_text(value, out_);
    return *this;
}

JsonPrinter& JsonPrinter::id(std::string_view bytes) {
    print_id(bytes, out_);
    return *this;
}

JsonPrinter& JsonPrinter::signed_number(std::int64_t value) {
    print_number(value, out_);
    return *this;
}

JsonPrinter& JsonPrinter::unsigned_number(std::uint64_t value) {
    print_number(value, out_);
    return *this;
}

JsonPrinter& JsonPrinter::message(const JsonLayout& layout, const pb::Message& whole) {
    whole.SerializeToString(&bytes_);
    // Most fields are absent and printed as blanks, so the JSON is several times as long.
    if (out_.empty()) out_.reserve(std::min(8 * bytes_.size(), bytes_.size() + 16384));
    print_message(layout, bytes_, 0, out_);
    return *this;
}

JsonPrinter& JsonPrinter::member(const JsonLayout& layout, const pb::Message& whole,
                                 int field_number) {
    whole.SerializeToString(&bytes_);
    const Field& field = layout.field(field_number);
    print_field(field, field.plan->hidden ? "" : occurrences_of(field, bytes_), out_);
    return *this;
}

JsonPrinter& JsonPrinter::separate() {
    return out_.empty() || out_.back() == '[' || out_.back() == '{' ? *this : raw(",");
}

}  // namespace drover::schema
