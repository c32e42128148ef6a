#include "engine/client/volumes/csi_redaction.hpp"

#include "engine/base/percent_encoding.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/objects/csi_rules.hpp"

namespace drover::client {
namespace {

constexpr std::size_t hidden_bytes_min = 4;  // a shorter value would match by chance
constexpr std::size_t searched_bytes_max = std::size_t{16} << 10;

// As Go and JSON quote it.
std::string with_escapes(std::string_view value) {
    std::string text;
    for (const char c : value) {
        if (c == '"' || c == '\\' || c == '\n') text += '\\';
        text += c == '\n' ? 'n' : c;
    }
    return text;
}

}  // namespace

CsiRedaction::CsiRedaction(const schema::CsiVolume& volume,
                           const schema::CsiAttachment& attachment) {
    for (const schema::StringPair& secret : volume.secrets()) hide(secret.value());
    hide(volume.mount_options());
    hide(attachment.usage().mount_options());
}

void CsiRedaction::hide(const schema::CSIMountOptions& options) {
    for (const std::string& list : options.mount_flags()) {
        for (const std::string_view flag : split(list, ',')) {
            hide(flag);
            hide(flag.substr(flag.find('=') + 1));
        }
    }
}

void CsiRedaction::hide(std::string_view value) {
    if (value.size() >= hidden_bytes_min)
        values_.insert({std::string{value}, with_escapes(value), percent_encoded(value)});
}

std::string CsiRedaction::apply(std::string_view message) const {
    message = cut_text(message, searched_bytes_max);
    std::vector<bool> is_hidden(message.size());
    for (const std::string& value : values_) {
        for (auto at = message.find(value); at < message.size();
             at = message.find(value, at + value.size()))
            std::fill_n(is_hidden.begin() + static_cast<std::ptrdiff_t>(at), value.size(), true);
    }
    std::string text;
    for (std::size_t at = 0; at < message.size(); ++at) {
        if (!is_hidden[at]) text += message[at];
        if (is_hidden[at] && (at == 0 || !is_hidden[at - 1])) text += schema::redacted_flag;
    }
    return text;
}

}  // namespace drover::client
