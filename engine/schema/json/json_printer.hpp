// Prints compact JSON without building a JsonValue, for responses that are frequent or long. A
// message is printed from its serialized bytes, and each run of absent fields is copied from a
// prepared text. The result equals that of to_json(), which a property test checks.
#pragma once

#include <concepts>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace google::protobuf {
class Message;
}

namespace drover::schema {

// What the printer needs to know of a type, and of all types inside it.
struct JsonLayout;
[[nodiscard]] std::shared_ptr<const JsonLayout> make_json_layout(
    const google::protobuf::Message& prototype);

class JsonPrinter {
public:
    JsonPrinter() = default;
    explicit JsonPrinter(std::size_t expected_bytes) { out_.reserve(expected_bytes); }

    // Appends punctuation, keys and other finished JSON.
    JsonPrinter& raw(std::string_view json) {
        out_ += json;
        return *this;
    }
    JsonPrinter& text(std::string_view value);
    // Prints the raw bytes of a UUID as text, and other bytes as "".
    JsonPrinter& id(std::string_view bytes);
    JsonPrinter& boolean(bool value) { return raw(value ? "true" : "false"); }
    JsonPrinter& number(std::signed_integral auto value) { return signed_number(value); }
    JsonPrinter& number(std::unsigned_integral auto value) { return unsigned_number(value); }

    template <class Message>
    JsonPrinter& message(const Message& whole) {
        return message(layout_of<Message>(), whole);
    }
    JsonPrinter& message(const JsonLayout& layout, const google::protobuf::Message& whole);
    // Prints only the value of this field. It serializes the whole message.
    template <class Message>
    JsonPrinter& member(const Message& whole, int field_number) {
        return member(layout_of<Message>(), whole, field_number);
    }
    JsonPrinter& member(const JsonLayout& layout, const google::protobuf::Message& whole,
                        int field_number);

    // Appends a comma, unless a list or an object has just been opened or nothing is printed yet.
    JsonPrinter& separate();
    [[nodiscard]] std::size_t size() const { return out_.size(); }
    [[nodiscard]] std::string take() { return std::move(out_); }

private:
    template <class Message>
    static const JsonLayout& layout_of() {
        static const auto layout = make_json_layout(Message::default_instance());
        return *layout;
    }
    JsonPrinter& signed_number(std::int64_t value);
    JsonPrinter& unsigned_number(std::uint64_t value);

    std::string out_, bytes_;
};

}  // namespace drover::schema
