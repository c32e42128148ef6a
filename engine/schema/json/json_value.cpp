// Printing, and the small accessors of JsonValue. Reading is in json_parse.cpp.
#include "engine/schema/json_value.hpp"

#include <array>
#include <cmath>

#include "engine/base/ensure.hpp"
#include "engine/base/numbers.hpp"
#include "engine/schema/json/json_dialect.hpp"
#include "engine/schema/json/json_scalars.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::schema {

const JsonValue* JsonValue::find(std::string_view name) const {
    const Object* members = object();
    if (members == nullptr) return nullptr;
    for (auto at = members->rbegin(); at != members->rend(); ++at) {
        if (at->first == name) return &at->second;
    }
    return nullptr;
}

JsonValue* JsonValue::find(std::string_view name) {
    return const_cast<JsonValue*>(std::as_const(*this).find(name));
}

void JsonValue::set(std::string_view name, JsonValue value) {
    Object* members = object();
    ENSURE(members != nullptr);
    if (JsonValue* known = find(name)) *known = std::move(value);
    else members->emplace_back(std::string{name}, std::move(value));
}

void JsonValue::remove(std::string_view name) {
    Object* members = object();
    ENSURE(members != nullptr);
    std::erase_if(*members, [name](const Member& member) { return member.first == name; });
}

const char* JsonValue::kind() const {
    static constexpr std::array names{"null",     "a boolean", "an integer", "an integer",
                                      "a number", "a string",  "an array",   "an object"};
    return names[data_.index()];
}

namespace {

void print_control(char c, std::string& out) {
    switch (c) {
        case '\n': out += "\\n"; return;
        case '\r': out += "\\r"; return;
        case '\t': out += "\\t"; return;
        default: break;
    }
    out += "\\u" + hex_digits(static_cast<unsigned char>(c), 4);
}

// The number of characters at the beginning that need no escape.
std::size_t plain_length(std::string_view text) {
    std::size_t length = 0;
    while (length < text.size()) {
        const auto byte = static_cast<unsigned char>(text[length]);
        if (byte < 0x20U || byte >= 0x80U || byte == '"' || byte == '\\') break;
        ++length;
    }
    return length;
}

}  // namespace

void print_text(std::string_view text, std::string& out) {
    out += '"';
    while (!text.empty()) {
        if (const std::size_t plain = plain_length(text); plain != 0) {
            out.append(text.data(), plain);
            text.remove_prefix(plain);
            continue;
        }
        char c = text.front();
        std::size_t length = utf8_length(text);
        if (c == '"' || c == '\\') {
            out += '\\';
            out += c;
        } else if (static_cast<unsigned char>(c) < 0x20U) {
            print_control(c, out);
        } else if (length == 0) {
            out += "\xef\xbf\xbd";
        } else {
            out += text.substr(0, length);
        }
        text.remove_prefix(length == 0 ? 1 : length);
    }
    out += '"';
}

void print_real(double value, std::string& out) {
    if (std::isfinite(value)) print_number(value, out);
    else out += "null";  // JSON has no other word for it
}

namespace {

class Printer {
public:
    explicit Printer(const JsonDialect& dialect) : dialect_{dialect} {
        if (dialect_.print_text == nullptr) dialect_.print_text = print_text;
        if (dialect_.print_real == nullptr) dialect_.print_real = print_real;
    }

    void print(const JsonValue& value) {
        if (dialect_.on_value != nullptr) dialect_.on_value(out_.size());
        if (value.is_null()) out_ += "null";
        else if (const bool* flag = value.boolean()) out_ += *flag ? "true" : "false";
        else if (const std::int64_t* number = value.integer()) print_number(*number, out_);
        else if (const std::uint64_t* large = value.large()) print_number(*large, out_);
        else if (const double* real = value.real()) dialect_.print_real(*real, out_);
        else if (const std::string* text = value.text()) dialect_.print_text(*text, out_);
        else if (const JsonValue::Array* items = value.array()) print_array(*items);
        else print_object(*value.object());
    }
    std::string take() { return std::move(out_); }

private:
    void print_array(const JsonValue::Array& items) {
        out_ += '[';
        ++depth_;
        for (std::size_t i = 0; i < items.size(); ++i) {
            if (i > 0) out_ += ',';
            break_line();
            print(items[i]);
        }
        --depth_;
        if (!items.empty()) break_line();
        out_ += ']';
    }
    void print_object(const JsonValue::Object& members) {
        out_ += '{';
        ++depth_;
        for (std::size_t i = 0; i < members.size(); ++i) {
            if (i > 0) out_ += ',';
            break_line();
            dialect_.print_text(members[i].first, out_);
            out_ += dialect_.indentation != 0 ? ": " : ":";
            print(members[i].second);
        }
        --depth_;
        if (!members.empty()) break_line();
        out_ += '}';
    }
    void break_line() {
        if (dialect_.indentation == 0) return;
        out_ += '\n';
        out_.append(depth_ * dialect_.indentation, ' ');
    }

    JsonDialect dialect_;
    std::size_t depth_ = 0;
    std::string out_;
};

}  // namespace

std::string print_json_in(const JsonDialect& dialect, const JsonValue& value) {
    Printer printer{dialect};
    printer.print(value);
    return printer.take();
}

std::string print_json(const JsonValue& value, bool pretty) {
    std::string out = print_json_in({.indentation = pretty ? 4U : 0U}, value);
    if (pretty) out += '\n';
    return out;
}

}  // namespace drover::schema
