// See decoding.hpp. The wire bytes are scanned with their descriptor, and are treated as untrusted.
#include "engine/schema/wire/decoding.hpp"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/message.h>
#include <google/protobuf/wire_format_lite.h>

#include <algorithm>
#include <limits>
#include <vector>

#include "engine/base/numbers.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/wire/wire_checks.hpp"
#include "engine/schema/wire/wire_fields.hpp"

namespace drover::schema {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::io::CodedInputStream;

// Earlier releases accepted JSON nested 128 levels deep, and each level of a free-form value takes
// three messages.
constexpr int stored_depth_max = 420;

bool fits_protobuf(std::string_view bytes) {
    return bytes.size() <= static_cast<std::size_t>(std::numeric_limits<int>::max());
}

std::string hex_of_byte(char byte) {
    return ascii_upper(hex_digits(static_cast<unsigned char>(byte), 2));
}

std::string with_bytes_spelled_out(std::string_view text) {
    std::string out;
    while (const auto bad = first_invalid_utf8(text)) {
        out.append(text.substr(0, *bad)).append("\xef\xbf\xbd").append(hex_of_byte(text[*bad]));
        text.remove_prefix(*bad + 1);
    }
    return out.append(text);
}

// Yields the string and message fields of one message, and skips all others.
class FieldScanner {
public:
    struct Field {
        const FieldDescriptor* descriptor;
        std::string_view content;
        std::size_t begin, end;  // offsets that include the tag and length
    };

    FieldScanner(std::string_view bytes, const Descriptor& type)
        : bytes_{bytes},
          type_{type},
          in_{reinterpret_cast<const std::uint8_t*>(bytes.data()), static_cast<int>(bytes.size())} {
    }

    // Returns nullopt at the end, or at the first malformed field.
    std::optional<Field> next() {
        using Wire = google::protobuf::internal::WireFormatLite;
        for (std::size_t begin = position(); begin < bytes_.size(); begin = position()) {
            const std::uint32_t tag = in_.ReadTag();
            if (Wire::GetTagWireType(tag) != Wire::WIRETYPE_LENGTH_DELIMITED) {
                if (!Wire::SkipField(&in_, tag)) return stop();
                continue;
            }
            int size = 0;
            if (!in_.ReadVarintSizeAsInt(&size)) return stop();
            const std::size_t content = position();
            if (!in_.Skip(size)) return stop();
            const FieldDescriptor* field = type_.FindFieldByNumber(Wire::GetTagFieldNumber(tag));
            if (field == nullptr) continue;
            if (field->type() == FieldDescriptor::TYPE_STRING ||
                field->type() == FieldDescriptor::TYPE_MESSAGE) {
                return Field{field, bytes_.substr(content, position() - content), begin,
                             position()};
            }
        }
        return std::nullopt;
    }
    [[nodiscard]] bool is_malformed() const { return is_malformed_; }

private:
    [[nodiscard]] std::size_t position() const {
        return static_cast<std::size_t>(in_.CurrentPosition());
    }
    std::nullopt_t stop() {
        is_malformed_ = true;
        return std::nullopt;
    }

    std::string_view bytes_;
    const Descriptor& type_;
    CodedInputStream in_;
    bool is_malformed_ = false;
};

struct Defect {
    struct Step {
        const FieldDescriptor* field;
        int index;  // position in a repeated field
    };
    std::vector<Step> path;  // the innermost field first
    std::string_view text;   // the invalid string; empty if the defect is nesting depth
};

int count_of_field(std::string_view bytes, const FieldDescriptor& field) {
    int count = 0;
    FieldScanner fields{bytes, *field.containing_type()};
    while (const auto one = fields.next()) count += one->descriptor == &field ? 1 : 0;
    return count;
}

std::optional<Defect> first_defect(std::string_view bytes, const Descriptor& type, int depth_left) {
    if (depth_left < 0) return Defect{};
    FieldScanner fields{bytes, type};
    while (const auto field = fields.next()) {
        std::optional<Defect> found;
        if (const Descriptor* inner = field->descriptor->message_type()) {
            found = first_defect(field->content, *inner, depth_left - 1);
        } else if (!is_utf8(field->content)) {
            found = Defect{{}, field->content};
        }
        if (!found) continue;
        const int index = count_of_field(bytes.substr(0, field->begin), *field->descriptor);
        found->path.push_back({field->descriptor, index});
        return found;
    }
    return std::nullopt;
}

std::string defect_text(const Defect& defect, int depth_max) {
    constexpr std::size_t steps_shown = 8;
    std::string name;
    for (std::size_t i = 0; i < std::min(defect.path.size(), steps_shown); ++i) {
        const Defect::Step& step = defect.path[defect.path.size() - 1 - i];
        name.append(i == 0 ? "" : ".").append(step.field->name());
        if (step.field->is_repeated()) name.append("[" + std::to_string(step.index) + "]");
    }
    if (defect.path.size() > steps_shown) name += "...";
    if (const auto invalid = describe_invalid_utf8(defect.text))
        return name + " is not valid UTF-8 (" + *invalid + ")";
    return name + " is nested deeper than " + std::to_string(depth_max) + " messages";
}

std::optional<std::string> repaired_message(std::string_view bytes, const Descriptor& type,
                                            int depth_left) {
    if (depth_left < 0) return std::nullopt;
    std::string out;
    std::size_t copied = 0;
    FieldScanner fields{bytes, type};
    while (const auto field = fields.next()) {
        std::optional<std::string> content;
        if (const Descriptor* inner = field->descriptor->message_type()) {
            content = repaired_message(field->content, *inner, depth_left - 1);
        } else if (!is_utf8(field->content)) {
            content = with_bytes_spelled_out(field->content);
        }
        if (!content) continue;
        out.append(bytes.substr(copied, field->begin - copied));
        append_bytes_field(out, field->descriptor->number(), *content);
        copied = field->end;
    }
    if (copied == 0 || fields.is_malformed()) return std::nullopt;
    out.append(bytes.substr(copied));
    return out;
}

void put_text_back(const Defect& defect, Message& outermost) {
    Message* message = &outermost;
    for (auto step = defect.path.rbegin(); step != defect.path.rend(); ++step) {
        const auto* reflection = message->GetReflection();
        const FieldDescriptor* field = step->field;
        const bool is_list = field->is_repeated();
        // A later member of a oneof may have replaced the list.
        if (is_list && step->index >= reflection->FieldSize(*message, field)) return;
        if (field->message_type() != nullptr) {
            message = is_list ? reflection->MutableRepeatedMessage(message, field, step->index)
                              : reflection->MutableMessage(message, field);
        } else if (is_list) {
            reflection->SetRepeatedString(message, field, step->index, std::string{defect.text});
        } else {
            reflection->SetString(message, field, std::string{defect.text});
        }
    }
}

}  // namespace

Decoded decode(std::string_view bytes, Message& into) {
    if (!fits_protobuf(bytes)) return Decoded::malformed;
    if (into.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return Decoded::intact;
    const auto repaired = repaired_wire(bytes, *into.GetDescriptor());
    if (repaired) bytes = *repaired;
    if (!fits_protobuf(bytes)) return Decoded::malformed;
    CodedInputStream in{reinterpret_cast<const std::uint8_t*>(bytes.data()),
                        static_cast<int>(bytes.size())};
    in.SetRecursionLimit(stored_depth_max);
    const bool is_whole = into.ParseFromCodedStream(&in) && in.ConsumedEntireMessage();
    // Accept the second parse only if a known defect explains why the first one failed.
    const bool has_cause = repaired || find_defect(bytes, *into.GetDescriptor());
    return is_whole && has_cause ? Decoded::repaired : Decoded::malformed;
}

bool parse_keeping_defect(std::string_view bytes, Message& into) {
    const Decoded decoded = decode(bytes, into);
    if (decoded != Decoded::repaired) return decoded == Decoded::intact;
    if (const auto defect = first_defect(bytes, *into.GetDescriptor(), stored_depth_max))
        put_text_back(*defect, into);
    return true;
}

std::optional<std::string> repaired_wire(std::string_view bytes, const Descriptor& type) {
    if (!fits_protobuf(bytes) || is_plain(bytes, type)) return std::nullopt;
    return repaired_message(bytes, type, stored_depth_max);
}

void repair_text(Message& message) {
    const auto repaired = repaired_wire(message.SerializeAsString(), *message.GetDescriptor());
    if (repaired) (void)decode(*repaired, message);
}

std::optional<std::string> find_defect(std::string_view bytes, const Descriptor& type,
                                       int depth_max) {
    if (!fits_protobuf(bytes)) return "the message is larger than 2 GiB";
    const auto defect = first_defect(bytes, type, depth_max);
    if (!defect) return std::nullopt;
    return defect_text(*defect, depth_max);
}

Result<void> check_request_text(const Message& request) {
    const std::string bytes = request.SerializeAsString();
    static_assert(plain_depth_max <= request_depth_max);
    if (is_plain(bytes, *request.GetDescriptor())) return {};
    const auto defect = first_defect(bytes, *request.GetDescriptor(), request_depth_max);
    if (!defect) return {};
    return fail(Errc::invalid_argument,
                defect_text(*defect, request_depth_max) +
                    (defect->text.empty() ? "; nest objects and lists at most 25 levels deep"
                                          : "; send text as UTF-8"));
}

std::optional<std::string> describe_invalid_utf8(std::string_view text) {
    const auto bad = first_invalid_utf8(text);
    if (!bad) return std::nullopt;
    return "byte 0x" + hex_of_byte(text[*bad]) + " at offset " + std::to_string(*bad);
}

}  // namespace drover::schema
