// The encoders, decoders and trace text of this folder's variants (core/wire/instantiate.hpp).
#include "core/pbft/alphabet.hpp"

namespace lockstep::pbft {
inline namespace built_in {

void say(text::Line& line, const ViewChange& change) {
  using Word = text::Line::Word;
  constexpr std::size_t most_shown_votes = 64;
  std::size_t votes = 0;
  for (const PreparedCertificate& one : change.prepared) votes += one.prepares.size();
  line.put(Word{ViewChange::name});
  const char* separator = "{";
  ViewChange::fields(change, [&](std::string_view key, const auto& field) {
    line.put(Word{std::exchange(separator, " ") + std::string(key) + "="});
    if (key != "prepared" || votes <= most_shown_votes) return line.put(field);
    line.put(Word{"[... " + std::to_string(change.prepared.size()) + " items]"});
  });
  line.put(Word{"}"});
}

}  // namespace built_in
}  // namespace lockstep::pbft

LOCKSTEP_DEFINE_SERIALISATION(lockstep::pbft::Operation);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::pbft::Result);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::pbft::Message);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::pbft::Record);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::pbft::Notice);
