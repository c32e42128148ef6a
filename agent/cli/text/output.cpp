// Implements output.hpp.
#include "agent/cli/text/output.hpp"

#include <algorithm>
#include <iostream>
#include <streambuf>

#include "engine/base/text.hpp"

namespace drover::agent::cli {
namespace {

// A stream buffer that escapes control characters. It is unbuffered, so escaped and raw output stay
// in order. Each write is escaped separately and must therefore hold whole UTF-8 characters.
class EscapingBuffer : public std::streambuf {
public:
    explicit EscapingBuffer(std::ostream& stream) : stream_{stream}, target_{stream.rdbuf(this)} {}
    ~EscapingBuffer() override { stream_.rdbuf(target_); }
    EscapingBuffer(const EscapingBuffer&) = delete;
    EscapingBuffer& operator=(const EscapingBuffer&) = delete;

    [[nodiscard]] std::streambuf* target() const { return target_; }

protected:
    std::streamsize xsputn(const char* text, std::streamsize size) override {
        const std::string escaped =
            escaped_for_terminal({text, static_cast<std::size_t>(size)}, Lines::keep);
        const auto count = static_cast<std::streamsize>(escaped.size());
        return target_->sputn(escaped.data(), count) == count ? size : 0;
    }
    int_type overflow(int_type next) override {
        if (traits_type::eq_int_type(next, traits_type::eof())) return traits_type::not_eof(next);
        const char byte = traits_type::to_char_type(next);
        return xsputn(&byte, 1) == 1 ? next : traits_type::eof();
    }
    int sync() override { return target_->pubsync(); }

private:
    std::ostream& stream_;
    std::streambuf* target_;
};

std::ostream* unescaped_stream = nullptr;  // set while an EscapedOutput exists

}  // namespace

struct EscapedOutput::Streams {
    EscapingBuffer output{std::cout};
    EscapingBuffer errors{std::cerr};
    std::ostream raw{output.target()};
};

EscapedOutput::EscapedOutput() {
    if (unescaped_stream != nullptr) return;
    streams_ = std::make_unique<Streams>();
    unescaped_stream = &streams_->raw;
}

EscapedOutput::~EscapedOutput() {
    if (streams_) unescaped_stream = nullptr;
}

std::ostream& raw_output() { return unescaped_stream != nullptr ? *unescaped_stream : std::cout; }

bool write_chunk(std::string_view chunk) { return (raw_output() << chunk << std::flush).good(); }

std::string json_for_terminal(std::string_view json) {
    std::string shown;
    while (!json.empty()) {
        const std::string_view letter = json.substr(0, std::max<std::size_t>(utf8_length(json), 1));
        json.remove_prefix(letter.size());
        const auto first = static_cast<unsigned char>(letter[0]);
        if (first < 0x7F || letter.size() > 3 || escaped_for_terminal(letter) == letter) {
            shown += letter;
            continue;
        }
        unsigned code = letter.size() == 1 ? first : first & (0x7FU >> letter.size());
        for (const char next : letter.substr(1))
            code = code << 6U | (static_cast<unsigned char>(next) & 0x3FU);
        shown += "\\u";
        for (const unsigned shift : {12U, 8U, 4U, 0U})
            shown += "0123456789abcdef"[code >> shift & 15U];
    }
    return shown;
}

std::string on_one_line(std::string_view text) { return escaped_for_terminal(text); }

}  // namespace drover::agent::cli
