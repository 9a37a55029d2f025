// The figures of a member's emergency room, which nothing measures: shown, and set by the reader.

const hospitalFigures = {visits: 'Visits', beds_free: 'Free beds', beds_total: 'Beds', doctors_free: 'Free doctors', doctors_total: 'Doctors', critical: 'Critical'};

function hospitalForm(member) {
  const field = ([name, word]) => make('label', {}, word,
    make('input', {type: 'number', name, min: 0, max: 1000000, required: '', 'aria-label': `${word} of node ${member.id}`}));
  const form = make('form', {class: 'hospital'}, ...Object.entries(hospitalFigures).map(field),
    make('button', {type: 'submit', 'aria-label': `Set the metrics of node ${member.id}`}, 'Set'), make('p', {class: 'note', role: 'status'}));
  form.addEventListener('input', (event) => event.target.classList.add('edited'));
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    command('hospital', {member, edited: [...form.querySelectorAll('.edited')]}, form.lastElementChild);
  });
  return form;
}
// What the reader has typed stays until the member says the same.
function updateHospital(form, hospital, stale) {
  for (const input of form.querySelectorAll('input')) {
    if (input.valueAsNumber === hospital[input.name]) input.classList.remove('edited');
    else if (!input.classList.contains('edited')) input.value = hospital[input.name];
    input.disabled = stale;
  }
  form.querySelector('button').disabled = busy || stale;
}
orders.hospital = async ({member, edited}) => {
  const figures = Object.fromEntries(edited.map((input) => [input.name, input.valueAsNumber]));
  return orderText(await order(member, '/v1/admin/vitals', figures), `Node ${member.id} now uses these metrics.`);
};
