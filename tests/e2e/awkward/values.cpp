#include "tests/e2e/awkward/values.hpp"

#include <array>
#include <cstdio>

#include "tests/e2e/harness/texts.hpp"

namespace drover::agent::awkward {

using namespace std::string_literals;
using cluster::repeated;

const std::vector<Value>& texts() {
    // The two Japanese strings are offset by one byte, so truncation at any length splits a
    // character in at least one of them.
    static const std::vector<Value> all{
        {"Latin-1", "caf\xe9", true},
        {"half a character", "a\xe3\x82"},
        {"a surrogate", "\xed\xa0\x80"},
        {"UTF-16",
         "\xff\xfe"
         "a\0b\0"s},
        {"Japanese", repeated("サ", 40)},
        {"long Japanese", "a" + repeated("サ", 1500)},
        {"empty", ""},
        {"long", std::string(20'000, 'a')},
        {"many parts", repeated("a/,", 3000)},
        {"a zero byte", "a\0b"s},
        {"a header", "a\r\nX-Injected: yes"},
        {"escape sequences", "\x1b[2J\a\x7f\xc2\x9b"},
        {"a parent folder", "../../x"},
        {"an open interpolation", "${{{ ("},
        {"a wildcard", "*"},
        {"format verbs", "%s%n{}{0}"},
        {"the longest duration", "2562047h47m16s"},
        {"a negative duration", "-1ns"},
    };
    return all;
}

const std::vector<Value>& numbers() {
    static const std::vector<Value> all{
        {"0", "0"},
        {"1", "1"},
        {"-1", "-1"},
        {"2^16", "65536"},
        {"two billion", "2000000000", true},
        {"2^31-1", "2147483647"},
        {"-2^31", "-2147483648"},
        {"2^63-1", "9223372036854775807"},
        {"-2^63", "-9223372036854775808"},
        {"2^64-1", "18446744073709551615"},
        {"1e400", "1e400"},
    };
    return all;
}

const std::vector<Value>& shapes() {
    static const std::vector<Value> all{
        {"null", "null"},
        {"an empty list", "[]"},
        {"a list of null", "[null]"},
        {"an empty object", "{}"},
        {"deep lists", repeated("[", 5000) + repeated("]", 5000)},
    };
    return all;
}

std::string json_string(const std::string& bytes) {
    std::string text = "\"";
    for (const char byte : bytes) {
        if (static_cast<unsigned char>(byte) >= 0x20 && byte != '"' && byte != '\\') {
            text += byte;
            continue;
        }
        std::array<char, 8> escape{};
        std::snprintf(escape.data(), escape.size(), "\\u%04x", static_cast<unsigned char>(byte));
        text += escape.data();
    }
    return text + "\"";
}

}  // namespace drover::agent::awkward
